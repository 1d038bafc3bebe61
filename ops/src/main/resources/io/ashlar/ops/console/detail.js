/** The details of the volume that is open, in a row below it. */
import { labels } from './cells.js';
import { element, show, table } from './dom.js';
import { rateCharts } from './rates.js';
import { fetchJson } from './http.js';
import { snapshotTable } from './snapshots.js';
import { bytes, count, duration, sentence } from './words.js';

/** The number of rows in each table. */
const MOST = 200;

const above = element('div');
const below = element('div');
const charts = rateCharts();
export const detailRow = element('tr.detail', {}, element('td', { colspan: 9 }, above, charts.node, below));

let open = '';

/** The name of the volume that is open, or ''. */
export function opened() {
  return open;
}

/** Opens the named volume, or none for ''. */
export function openVolume(name) {
  open = name;
  show(above, element('p.quiet', {}, 'Loading'));
  show(below);
  refreshDetail().catch(() => {}); // the next poll reports the failure
}

/** Fetches and draws the details. A late response for another volume is ignored. */
export async function refreshDetail() {
  const name = open;
  if (!name) return;
  charts.show(name);
  try {
    const detail = await fetchJson(`volume/${encodeURIComponent(name)}`);
    if (name === open) draw(detail);
  } catch (failure) {
    if (failure.status !== 404) throw failure;
    if (name !== open) return;
    show(above, element('p.quiet', {}, 'This volume was deleted or renamed.'));
    show(below);
  }
}

function draw({ volume, explanation, space }) {
  show(above,
    element('div.labels.full', {}, ...labels(volume, Infinity)),
    ...explanation.findings.map((finding) => element('p', {}, `${sentence(finding.what)}. ${finding.doing} ${finding.todo}`)),
    element('p', {}, explanation.outlook),
    ...(space?.volume.savedBytes
      ? [element('p', {}, `Compression saves ${bytes(space.volume.savedBytes)} of ${bytes(space.volume.usedBytes)}.`)] : []),
    ...backups(volume),
    element('p', {}, 'Attach at ', ...volume.uris.flatMap((uri, i) => [i ? ' or ' : '', element('code', {}, uri)])),
    ...volume.nvme.slice(0, MOST).map(({ name, host, addresses }) => element('p', {},
      `${name} is published to the NVMe host `, element('code', {}, host), ` at ${addresses.join(', ')}.`)));
  show(below, element('div.tables', {}, element('div', {}, mirrors(volume)), element('div', {}, ...snapshots(volume))));
}

function mirrors(volume) {
  return table([['Mirror on'], ['Extent'], ['State']], volume.mirrors.slice(0, MOST).map((mirror) => element('tr', {},
    element('th', { scope: 'row' }, mirror.server),
    element('td', {}, String(volume.extents.findIndex((extent) => extent.id === mirror.extent) + 1)),
    mirrorState(mirror))));
}

function mirrorState(mirror) {
  if (mirror.serverState !== 'alive') return element('td.degraded', {}, 'unreachable');
  return mirror.inSync ? element('td.healthy', {}, 'in sync') : element('td.notice', {}, 'not in sync');
}

function snapshots({ snapshots: all }) {
  if (!all.length) return [element('p.quiet', {}, 'No snapshots')];
  const older = all.length > MOST ? [element('p.quiet', {}, count(all.length - MOST, 'older snapshot'))] : [];
  return [snapshotTable(all.slice(-MOST).toReversed(), ({ name }) => name), ...older];
}

function backups({ lastBackup, backupSchedules }) {
  const last = lastBackup
    ? `Last good backup: ${duration(lastBackup.ageSeconds)} ago, in ${lastBackup.store}.`
    : 'No backup is recorded.';
  return [
    element('p', {}, [last, ...backupSchedules.map(({ period, store }) => `Scheduled every ${period} to ${store}.`)].join(' ')),
    ...backupSchedules.filter(({ failure }) => failure).map(({ store, failure }) =>
      element('p.at-risk', {}, `Last error of the backup to ${store}: ${failure}`)),
  ];
}
