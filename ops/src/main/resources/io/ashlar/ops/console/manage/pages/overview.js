import { problems, summarize } from '../../problems.js';
import { use } from '../../servers.js';
import { bytes, count } from '../../words.js';
import { remedies } from '../actions/remedies.js';
import { create } from '../actions/volumes.js';
import { clusterState, costly, loadToken, token } from '../api.js';
import { chartsOf } from '../charts.js';
import { buttons, facts, link, list, quiet, section, size, time, volumeLink } from '../widgets.js';
import { eventList } from './history.js';

const ROWS = 5;
const DEFAULT_MIRRORS = 3;

export async function overview(_, later) {
  const space = later('space', costly('space', { limit: ROWS }));
  const { top, events, room } = await (token.prefix ? ofTenant(later) : ofCluster(later));
  const charts = chartsOf({}, later);
  return () => ({
    ...top(),
    actions: buttons(create()),
    charts,
    below: [
      section(token.prefix ? 'Quota' : 'Capacity', false, room?.(), space(token.prefix ? quota : capacity)),
      section('Largest volumes', link('#volumes?sort=used', 'All volumes'), space(largest)),
      section('Recent events', link('#events', 'All events'), events()),
    ],
  });
}

async function ofCluster(later) {
  const cluster = await clusterState();
  const { status, explain, servers: { servers } } = cluster;
  const mirrors = Math.max(1, Math.min(DEFAULT_MIRRORS, servers.length));
  const pool = later('capacity', costly('capacity', { mirrors }));
  const room = () => pool(({ freeBytes }) => facts({ [`Free for a volume with ${count(mirrors, 'mirror')}`]: size(freeBytes) }));
  const top = () => ({
    ...summarize(cluster),
    above: [
      problems(explain, remedies),
      explain.more > 0 && quiet(link('#volumes?sort=health', count(explain.more, 'more volume'))),
      facts({
        Volumes: status.volumes.toLocaleString('en'),
        'Servers alive': `${status.serversAlive} of ${servers.length}`,
        'Metadata peers': status.peers.length,
        Leader: status.leader,
        Cluster: status.cluster.slice(0, 8),
      }),
    ],
  });
  return { top, room, events: () => eventList(cluster.events.events.slice(-ROWS).toReversed()) };
}

async function ofTenant(later) {
  const events = later('events', costly('events', { newestFirst: true, limit: ROWS }));
  await loadToken();
  return {
    top: () => ({ title: `Volumes that start with ${token.prefix}`, above: quiet(`Your token expires: ${time(token.expires)}`) }),
    events: () => events(({ items }) => eventList(items)),
  };
}

function quota({ prefixes }) {
  const own = prefixes.find(({ prefix }) => prefix === token.prefix) ?? {};
  const rows = [
    ['Volumes', token.usedVolumes, token.quotaVolumes, String],
    ['Size of volumes', token.usedBytes, token.quotaBytes, size],
    ['Snapshots', own.snapshots ?? 0, token.quotaSnapshots, String],
    ['Data in snapshots', own.snapshotDataBytes, token.quotaSnapshotBytes, size],
    ['Reserved on all mirrors', own.reservedBytes, token.quotaStoredBytes, size],
  ];
  return list(rows, [
    ['Measure', ([name]) => name],
    ['Used', ([, used, , format]) => format(used), '.number'],
    ['Limit', ([, , limit, format]) => (limit ? format(limit) : 'none'), '.number'],
    ['Share', ([, used, limit]) => limit && typeof used === 'number' && `${Math.round((100 * used) / limit)} %`, '.number'],
  ]);
}

function capacity({ classes }) {
  return list(classes, [
    ['Devices', (row) => `${row.devices} ${row.deviceClass ?? 'without a class'}${row.devicesUnknown ? `, ${row.devicesUnknown} not reporting` : ''}`],
    ['Used', (row) => use({ used: row.usedBytes, free: row.freeBytes })],
    ['Free on devices', (row) => size(row.freeBytes), '.number'],
    ['Usable', (row) => size(row.usableBytes), '.number'],
    ['Provisioned', (row) => bytes(row.provisionedBytes), '.number.wide'],
  ], 'No device is online.');
}

function largest(space) {
  return list(space.volumes, [
    ['Volume', (row) => (row.deleted ? `${row.name} (deleted)` : volumeLink(row.name)), '.long'],
    ['On all mirrors', (row) => size(row.usedBytes), '.number'],
    ['By snapshots', (row) => size(row.snapshotBytes), '.number'],
    ['Saved by compression', (row) => size(row.savedBytes), '.number.wide'],
  ], 'There are no volumes yet.');
}
