import { showBackups } from './backups.js';
import { showCapacity } from './capacity.js';
import { refreshDetail } from './detail.js';
import { element, show, whenChanged } from './dom.js';
import { showProblems, summarize } from './problems.js';
import { rateCharts, record, total } from './rates.js';
import { showServers } from './servers.js';
import { fetchJson } from './http.js';
import { showSnapshots } from './snapshots.js';
import { refreshVolumes, showRates } from './volumes.js';
import { bytes, count, moment } from './words.js';

const EVERY_MILLIS = 1000;
const SLOW_MILLIS = 3000;

const stale = document.getElementById('stale');
const summary = document.getElementById('summary');
const charts = rateCharts();
document.getElementById('rates').append(charts.node);

const drawSummary = whenChanged(({ text, fault }) => {
  summary.textContent = text;
  document.title = fault ? `${text} · Ashlar` : 'Ashlar';
});

const drawEvents = whenChanged(({ events }) => {
  const section = document.getElementById('events');
  section.hidden = !events.length;
  show(section.querySelector('ol'), ...events.toReversed().map((event) => element('li', {},
    element('time.quiet', { datetime: event.at }, moment(Date.parse(event.at))),
    element('span', {}, event.message))));
});

const drawServers = whenChanged(showServers);

const drawGroup = whenChanged((status) => {
  document.getElementById('group').textContent =
    `Cluster ${status.cluster.slice(0, 8)}, ${count(status.peers.length, 'metadata peer')}, leader ${status.leader}`;
});

/** Shows the total I/O of all clients. */
const drawTraffic = whenChanged(({ volumes }) => {
  const { reads, writes, readBytes, writtenBytes } = total(volumes);
  const requests = reads + writes;
  document.getElementById('traffic').textContent = requests
    ? `${count(requests, 'request')} per second: ${bytes(readBytes)} read, ${bytes(writtenBytes)} written`
    : 'No client I/O';
});

/** The latest error of each part of the page, with the time of the data that the part still shows. */
const failures = new Map();
let shownAt = 0;
/** The headline of the last state that arrived. */
let headline;

function warn() {
  const { why, atMillis } = failures.get(refreshState) ?? [...failures.values()][0] ?? {};
  const since = atMillis ? ` Showing data from ${moment(atMillis)}.` : '';
  const text = why ? `${why}.${since}` : '';
  if (stale.textContent !== text) stale.textContent = text;
  stale.hidden = !why;
  if (failures.has(refreshState)) {
    drawSummary({ text: headline ? 'The state of the cluster is unknown' : 'The cluster does not answer', fault: true });
  } else if (headline) {
    drawSummary(headline);
  }
}

/** Returns the failure that the server reports with its older data, if any. */
async function refreshState() {
  const { atMillis, failure, cluster } = await fetchJson('state.json');
  if (cluster) {
    const { servers } = cluster.servers;
    if (!failure && atMillis !== shownAt && cluster.status.serversAlive) record(cluster.top);
    shownAt = atMillis;
    drawGroup(cluster.status);
    showProblems(cluster.explain);
    drawEvents(cluster.events);
    drawServers(servers);
    showCapacity(servers);
    showRates(cluster.top);
    drawTraffic(cluster.top);
    headline = summarize(cluster.unhealthy, cluster.outages, servers, cluster.explain.explanations.length);
    document.querySelector('main').hidden = false;
  }
  return failure ? { why: failure, atMillis } : undefined;
}

/** Repeats `refresh` while the page is visible. Each part has its own loop, so none delays another. */
async function poll(refresh, millis) {
  let atMillis = 0;
  for (;;) {
    if (!document.hidden) {
      try {
        const reported = await refresh();
        atMillis = reported ? reported.atMillis : Date.now();
        if (reported) failures.set(refresh, reported);
        else failures.delete(refresh);
      } catch (failure) {
        const what = failure.status ? 'The page cannot be refreshed' : 'The console does not answer';
        failures.set(refresh, { why: `${what} (${failure.message})`, atMillis });
      }
      warn();
    }
    await new Promise((next) => setTimeout(next, millis));
  }
}

// The charts move on while a request hangs, and so show the gap.
setInterval(() => document.hidden || charts.show(), EVERY_MILLIS);

poll(refreshState, EVERY_MILLIS);
poll(refreshVolumes, EVERY_MILLIS);
poll(refreshDetail, EVERY_MILLIS);
poll(async () => showBackups(await fetchJson('backups.json')), SLOW_MILLIS);
poll(async () => showSnapshots(await fetchJson('snapshots.json')), SLOW_MILLIS);
