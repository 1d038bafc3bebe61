/**
 * Shows the page that the address names, and keeps it current.
 *
 * A page is an async function of the address. It reads what it needs, and returns a function that
 * builds { title, urgency, actions, above, charts, below }. `urgency` is the class that colours the
 * title. `charts` comes from `chartsOf`. A page passes slow reads to
 * `later`, which returns their last result at once.
 */

import { element } from '../dom.js';
import { record } from '../rates.js';
import { moment, sentence } from '../words.js';
import { address } from './address.js';
import { get, invalidate, loadToken, token } from './api.js';
import { chartNodes, showCharts } from './charts.js';
import { backups, backupSummary } from './pages/backups.js';
import { audit, events, jobs, recentEvents } from './pages/history.js';
import { overview } from './pages/overview.js';
import { replication } from './pages/replication.js';
import { safety } from './pages/safety.js';
import { server, servers } from './pages/servers.js';
import { volume } from './pages/volume.js';
import { volumes } from './pages/volumes.js';
import { patch } from './patch.js';
import { anonymous, secret } from './session.js';
import { asOf, quiet } from './widgets.js';

const POLL_MILLIS = 3000;
const SLOW_MILLIS = 2500;
const PAGES = { overview, volumes, volume, servers, server, ...(anonymous ? { backups: backupSummary, events: recentEvents } : { safety, backups, replication, jobs, events, audit }) };

/** The pages of one object, whose name is in the address. */
const SINGLE = ['volume', 'server'];

const part = (id) => document.getElementById(id);

let build;
let slowReads;
let shownAt;
let timer;

/** Counts the refreshes, so that a late answer to an earlier one is ignored. */
let round = 0;

function draw() {
  const { title, urgency = '', actions, above, charts, below } = build();
  const { page } = address();
  const current = SINGLE.includes(page) ? `${page}s` : page;
  document.title = `${title} · Ashlar`;
  patch(part('pages'), Object.keys(PAGES).filter((name) => !SINGLE.includes(name) && !(['servers', 'safety', 'audit'].includes(name) && token?.prefix))
    .map((name) => element('a', { href: `#${name}`, 'aria-current': name === current && 'page' }, sentence(name))));
  patch(part('identity'), anonymous ? 'Read-only' : token && `${token.name} (${token.role})`);
  patch(part('title'), title);
  part('title').className = urgency;
  patch(part('actions'), actions);
  patch(part('above'), above);
  patch(part('below'), below);
  part('rates').hidden = !charts;
  if (charts) showCharts(charts);
}

function warn(why) {
  patch(part('stale'), why && `${sentence(why)}.${shownAt ? ` This page shows old data, from ${moment(shownAt)}.` : ''}`);
  part('stale').hidden = !why;
  if (why && (!shownAt || ['overview', 'safety'].includes(address().page))) {
    const view = build;
    if (!view.unknown) build = Object.assign(() => ({ ...view(), title: 'The state of the cluster is unknown', urgency: 'unknown' }), { unknown: true });
    draw();
  }
}

/** Starts a read, and returns a function that builds content from its latest result. */
function later(key, promise) {
  const reads = slowReads;
  const started = round;
  promise.then((value) => ({ value }), (failure) => ({ failure })).then((result) => {
    if (!(reads.get(key)?.started > started)) reads.set(key, { ...result, started });
    draw();
  });
  return (content) => {
    const { value, failure } = reads.get(key) ?? {};
    if (failure) return element('p.at-risk', {}, sentence(failure.message));
    return value ? [content(value), asOf(value)] : quiet('Loading');
  };
}

async function load() {
  const where = address();
  if (!Object.hasOwn(PAGES, where.page) || (SINGLE.includes(where.page) && !where.name)) return () => ({ title: 'There is no such page' });
  if (!token) await loadToken();
  const reads = slowReads;
  const laterHere = (key, promise) => (reads === slowReads ? later(key, promise) : promise.catch(() => {}));
  try {
    // The rates also show that the cluster answers, when a page has only reused answers.
    return (await Promise.all([PAGES[where.page](where, laterHere), get('rates').then(record)]))[0];
  } catch (failure) {
    if (![400, 403, 404].includes(failure.status)) throw failure;
    return () => ({ title: sentence(failure.message) });
  }
}

async function refresh() {
  const own = ++round;
  clearTimeout(timer);
  if (document.hidden) return;
  timer = setTimeout(() => (part('stale').hidden || !shownAt) && warn('the cluster has not answered yet'), SLOW_MILLIS);
  const { view, failure } = await load().then((loaded) => ({ view: loaded }), (error) => ({ failure: error }));
  if (own !== round) return;
  clearTimeout(timer);
  timer = setTimeout(refresh, POLL_MILLIS);
  if (failure) {
    warn(failure.status ? failure.message : `the API does not answer (${failure.message})`);
  } else {
    build = view;
    shownAt = Date.now();
    warn('');
    draw();
  }
}

function open() {
  build = () => ({ title: 'Loading' });
  slowReads = new Map();
  shownAt = 0;
  document.querySelector('dialog').close();
  draw();
  part('title').focus();
  scrollTo(0, 0);
  invalidate();
}

if (secret || anonymous) {
  part('cluster').hidden = false;
  part('rates').append(...chartNodes);
  addEventListener('hashchange', open);
  addEventListener('invalidate', refresh);
  addEventListener('redraw', draw);
  document.addEventListener('visibilitychange', refresh);
  document.addEventListener('keydown', (event) => {
    const field = document.querySelector('[type=search]');
    if (field && event.key === '/' && !event.ctrlKey && !event.metaKey && !event.target.closest('input, dialog')) {
      event.preventDefault();
      field.focus();
    }
  });
  open();
}
