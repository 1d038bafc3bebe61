/** The volume list. The server filters and sorts it, and sends one page at a time. */
import { copies, healthOf, labels } from './cells.js';
import { detailRow, openVolume, opened } from './detail.js';
import { element, show, whenChanged } from './dom.js';
import { fetchJson } from './http.js';
import { bytes, count, latency, moment, past } from './words.js';

const TYPING_MILLIS = 250;
/** A list that is older shows its time. Large clusters are read less often than once a second. */
const OLD_MILLIS = 5000;

const filter = document.getElementById('filter');
const counted = document.getElementById('count');
const previous = document.getElementById('previous');
const next = document.getElementById('next');
const rows = document.querySelector('#volumes tbody');

/** The cursors of the pages up to the current one. */
let cursors = [''];
let search = '';
let typing;
let page;
/** When the page first saw this reading of the list, by its own clock. */
let seenAt = 0;
let rates = new Map();
/** The volume named in the URL fragment, as in #volume/db, until the first page has arrived. */
let linked = /^#volume\/([\w.-]+)$/.exec(location.hash)?.[1];

function path() {
  const text = new TextEncoder().encode(`${cursors.at(-1)}\n${search}`);
  return `list/${btoa(String.fromCharCode(...text)).replaceAll('+', '-').replaceAll('/', '_').replaceAll('=', '')}`;
}

/** Fetches and draws the current page. A late response for another page is ignored. */
export async function refreshVolumes() {
  const asked = path();
  const answer = await fetchJson(asked);
  if (asked !== path()) return;
  if (answer.atMillis !== page?.atMillis) seenAt = Date.now();
  page = answer;
  rows.removeAttribute('aria-busy');
  if (linked) {
    openVolume(linked);
    if (!page.volumes.some(({ name }) => name === linked)) {
      filter.value = linked;
      load([''], linked);
    }
    linked = undefined;
  }
  draw();
}

function load(wantedCursors, wantedSearch) {
  cursors = wantedCursors;
  search = wantedSearch;
  rows.setAttribute('aria-busy', 'true');
  refreshVolumes().catch(() => {}); // the next poll reports the failure
}

/** Updates the I/O and resync figures in place, so that the rows do not move. */
export function showRates(top) {
  rates = new Map(top.volumes.map((rate) => [rate.volume, rate]));
  for (const name of rows.querySelectorAll('button.name')) {
    const cells = name.closest('tr').querySelectorAll('.rate');
    rateTexts(name.dataset.volume).forEach((text, i) => {
      if (cells[i].textContent !== text) cells[i].textContent = text;
    });
  }
}

/** The texts for remaining resync bytes, read rate, write rate and mean latency. */
function rateTexts(name) {
  const rate = rates.get(name);
  if (!rate) return ['', '', '', ''];
  const busy = rate.reads + rate.writes > 0;
  return [
    rate.copyLeftBytes ? `, ${bytes(rate.copyLeftBytes)} to copy` : '',
    busy ? bytes(rate.readBytes) : '',
    busy ? bytes(rate.writtenBytes) : '',
    busy ? latency(rate.waitMillis) : '',
  ];
}

const drawRows = whenChanged((volumes, open) => {
  show(rows, ...volumes.flatMap((volume) => (volume.name === open ? [row(volume, true), detailRow] : [row(volume, false)])));
});

function draw() {
  const { volumes, backups, total, matching, skipped } = page;
  const number = (value) => value.toLocaleString('en');
  show(counted,
    matching < total ? `${number(matching)} of ` : '',
    count(total, 'volume'),
    Date.now() - seenAt > OLD_MILLIS ? `, as of ${moment(page.atMillis)}` : '');
  drawRows(volumes.map((volume) => ({ ...volume, backup: backups[volume.id] && `${past(backups[volume.id])} ago` })), opened());
  previous.parentElement.hidden = cursors.length === 1 && !page.next;
  previous.disabled = cursors.length === 1;
  next.disabled = !page.next;
  show(document.getElementById('range'), volumes.length ? `${number(skipped + 1)} to ${number(skipped + volumes.length)}` : '');
}

function row(volume, isOpen) {
  const health = healthOf(volume);
  const name = element('button.name', { id: `volume-${volume.id}`, type: 'button', 'aria-expanded': String(isOpen) }, volume.name);
  name.dataset.volume = volume.name;
  const [copying, read, written, wait] = rateTexts(volume.name);
  return element('tr', {},
    element('th', { scope: 'row' }, name, element('span.labels', {}, ...(isOpen ? [] : labels(volume, 2)))),
    element('td', {}, copies(volume)),
    element('td', {},
      element(`span.${health.urgency}`, {}, health.word),
      element('span.rate.quiet', {}, copying)),
    element('td.number.wide.rate', {}, read),
    element('td.number.wide.rate', {}, written),
    element('td.number.wide.rate', {}, wait),
    element('td.number', {}, bytes(volume.size)),
    element('td.wide.short', {}, volume.backup ?? element('span.quiet', {}, 'none')),
    element('td.wide.short', {}, volume.coordinator ?? element('span.quiet', {}, 'idle')),
  );
}

filter.addEventListener('input', () => {
  clearTimeout(typing);
  typing = setTimeout(() => load([''], filter.value), TYPING_MILLIS);
});

function turnTo(wanted) {
  if (rows.hasAttribute('aria-busy')) return;
  load(wanted, search);
  filter.scrollIntoView();
}

previous.addEventListener('click', () => turnTo(cursors.slice(0, -1)));
next.addEventListener('click', () => turnTo([...cursors, page.next]));

rows.addEventListener('click', (event) => {
  const name = event.target.closest('button.name')?.dataset.volume;
  if (name === undefined) return;
  openVolume(name === opened() ? '' : name);
  history.replaceState(null, '', opened() ? `#volume/${encodeURIComponent(opened())}` : '#');
  draw();
});

document.addEventListener('keydown', (event) => {
  if (event.key === '/' && document.activeElement !== filter && !event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    filter.focus();
  }
});
