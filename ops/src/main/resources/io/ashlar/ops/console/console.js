import { element, show, whenChanged } from './dom.js';
import { isFull, showServers } from './servers.js';
import { opened, showDetail, showRates, showVolumes } from './volumes.js';
import { URGENCY, bytes, count, moment, past } from './words.js';

const EVERY_MILLIS = 1000;
const LABELS = [['since', 'Since'], ['why', 'Why'], ['doing', 'Now'], ['todo', 'To do']];

const stale = document.getElementById('stale');
const summary = document.getElementById('summary');

async function fetchJson(path) {
  const answer = await fetch(path, { signal: AbortSignal.timeout(20_000) });
  if (!answer.ok) throw new Error((await answer.text()).trim());
  return answer.json();
}

const drawSummary = whenChanged((volumes, servers, troubles) => {
  const waiting = volumes.filter((volume) => volume.health === 'unavailable').length;
  const degraded = volumes.filter((volume) => volume.health === 'degraded').length;
  const gone = servers.filter((server) => server.state !== 'alive').length;
  const parts = [];
  if (waiting) parts.push(`${count(waiting, 'volume')} unavailable`);
  if (degraded) parts.push(waiting ? `${degraded} degraded` : `${count(degraded, 'volume')} degraded`);
  if (gone) parts.push(`${count(gone, 'server')} down`);
  const full = servers.flatMap((server) => server.devices).filter(isFull).length;
  if (full) parts.push(`${count(full, 'device')} full`);
  const all = parts.join(', ') || (troubles ? 'All volumes have full redundancy' : 'The cluster is healthy');
  summary.textContent = all;
  document.title = parts.length ? `${summary.textContent} · Ashlar` : 'Ashlar';
});

const drawTroubles = whenChanged((explain) => {
  const more = explain.more ? [element('p.quiet', {}, `${count(explain.more, 'more volume')} in the list below`)] : [];
  show(document.getElementById('troubles'), ...explain.explanations.map(trouble), ...more);
});

function trouble(explanation) {
  return element('article', {},
    ...explanation.findings.map((finding) => element('div.finding', {},
      element(`p.urgency.${finding.urgency.toLowerCase().replace('_', '-')}`, {}, URGENCY[finding.urgency]),
      element('div', {},
        element('h3', {}, finding.what),
        element('dl', {}, ...LABELS.filter(([key]) => finding[key]).flatMap(([key, label]) =>
          [element('dt', {}, label), element('dd', {}, finding[key])])),
      ))),
    ...(explanation.outlook ? [element('p.outlook', {}, explanation.outlook)] : []),
  );
}

/** Adds each finding's start time and age as text, which changes as time passes. */
function dated(explain) {
  const date = (finding) => (finding.sinceMillis
    ? { ...finding, since: `${moment(finding.sinceMillis)}, for ${past(finding.sinceMillis)}` }
    : finding);
  return {
    ...explain,
    explanations: explain.explanations.map((one) => ({ ...one, findings: one.findings.map(date) })),
  };
}

const drawEvents = whenChanged(({ events }) => {
  const section = document.getElementById('events');
  section.hidden = !events.length;
  show(section.querySelector('ol'), ...events.toReversed().map((event) => element('li', {},
    element('time.quiet', { datetime: event.at }, moment(Date.parse(event.at))),
    element('span', {}, event.message))));
});

const drawServers = whenChanged(showServers);
const drawVolumes = whenChanged(showVolumes);

const drawGroup = whenChanged((status) => {
  document.getElementById('group').textContent =
    `Cluster ${status.cluster.slice(0, 8)}, ${count(status.peers.length, 'metadata peer')}, leader ${status.leader}`;
});

/** Shows the total I/O of all clients. */
const drawTraffic = whenChanged(({ volumes }) => {
  const sum = (key) => volumes.reduce((all, volume) => all + volume[key], 0);
  const requests = sum('reads') + sum('writes');
  document.getElementById('traffic').textContent = requests
    ? `${count(requests, 'request')} per second: ${bytes(sum('readBytes'))} read, ${bytes(sum('writtenBytes'))} written`
    : 'No client I/O';
});

/** After a failed refresh the page keeps its data; this shows the error and the data's age. */
function warn(why, atMillis) {
  const since = atMillis ? ` Showing data from ${new Date(atMillis).toLocaleTimeString()}.` : '';
  const text = why ? `${why}.${since}` : '';
  if (stale.textContent !== text) stale.textContent = text;
  stale.hidden = !why;
}

let shownAt = 0;

async function refresh() {
  try {
    const [state, volumes] = await Promise.all([fetchJson('state.json'), fetchJson('volumes.json')]);
    if (state.cluster) {
      shownAt = state.atMillis;
      drawGroup(state.cluster.status);
      drawTroubles(dated(state.cluster.explain));
      drawEvents(state.cluster.events);
      drawServers(state.cluster.servers.servers);
      drawVolumes(volumes.volumes);
      showRates(state.cluster.top);
      drawTraffic(state.cluster.top);
      drawSummary(volumes.volumes, state.cluster.servers.servers, state.cluster.explain.explanations.length);
    } else {
      summary.textContent = 'The cluster does not answer';
    }
    warn(state.failure, state.atMillis);
    await refreshDetail();
  } catch (failure) {
    warn(`The console does not answer (${failure.message})`, shownAt);
  }
}

async function refreshDetail() {
  const name = opened();
  if (name) showDetail(name, await fetchJson(`volume/${encodeURIComponent(name)}`));
}

document.addEventListener('opened', () => refreshDetail().catch(() => {}));

for (;;) {
  if (!document.hidden) await refresh();
  await new Promise((next) => setTimeout(next, EVERY_MILLIS));
}
