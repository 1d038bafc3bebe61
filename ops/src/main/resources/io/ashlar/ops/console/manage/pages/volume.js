import { element } from '../../dom.js';
import { problems } from '../../problems.js';
import { bytes } from '../../words.js';
import * as backup from '../actions/backups.js';
import { scheduleText } from '../actions/fields.js';
import { remedies } from '../actions/remedies.js';
import * as snapshot from '../actions/snapshots.js';
import * as action from '../actions/volumes.js';
import { all, costly, get, token } from '../api.js';
import { chartsOf } from '../charts.js';
import { commandLine } from '../dialog.js';
import { anonymous } from '../session.js';
import { buttons, facts, failed, link, list, quiet, section, size, time, volumeLink } from '../widgets.js';
import { backupsOf, recordedBackups } from './backups.js';
import { labelsOf, mirrorsOf, stateOf } from './volumes.js';

const MAX_CLONES = 200;

async function read(at) {
  const [space, placement, publications, snapshots, stores, { settings }, undeletion] = await Promise.all([
    get(`${at}/space`), get(`${at}/placement`), all(`${at}/publications`), all(`${at}/snapshots`), all('backup-stores'), costly('volume-settings'),
    get('undelete-period')]);
  return { space, placement, publications, snapshots, stores, settings, undeletion };
}

/** Takes the same parts from the output of 'volume show', which tells less about hosts and snapshots than the API. */
async function readAnonymously(name) {
  const { volume: report, space } = await get(`./volume/${name}`);
  const publications = report.publications.map((row) => {
    const target = report.nvme.find((each) => each.name === name && each.host === row.node);
    return { ...row, nvme: target, nbd: !target && { export: row.export, uris: report.uris.map((uri) => uri.replace(/[^/]*$/, row.export)) } };
  });
  const { snapshots } = report;
  return { space: space ?? { volume: {}, snapshots }, placement: report, publications, snapshots, stores: [], settings: [], undeletion: {}, report };
}

export async function volume({ name }, later) {
  const at = `volumes/${name}`;
  const [found, { space, placement, publications, snapshots, stores, settings, undeletion, report }] = await Promise.all([get(at), anonymous ? readAnonymously(name) : read(at)]);
  const group = found.labels['ashlar.io/replication'];
  const role = group && !anonymous && await get(`replications/${group}`).then((row) => row.role, () => undefined);
  const isReplica = role ? role !== 'primary' : found.condition.causes.includes('replica');
  const isTroubled = found.health !== 'healthy' || found.condition.causes.length > 0;
  const diagnosis = (isTroubled || anonymous) && !token.prefix && later('diagnosis', get(`${at}/diagnosis`));
  const clones = space.snapshots.length ? later('clones', costly('volumes', { parent: name, limit: MAX_CLONES })) : undefined;
  const schedules = !anonymous && later('snapshot schedules', all('snapshot-schedules', {}, costly));
  const backups = report ? () => recordedBackups(report) : backupsOf(found, stores, later, 5);
  const charts = chartsOf({ volume: name }, later);
  const ifPrimary = (...actions) => !isReplica && buttons(...actions);
  return () => ({
    title: name,
    actions: buttons(!isReplica && action.grow(found), action.configure(found, settings), action.rename(found), action.label([name]),
      found.dependent && action.flatten(name), action.protect(found), !group && !found.deleteProtection && action.remove([found], undeletion, () => 'volumes')),
    above: [
      element('div.labels.full', {}, labelsOf(found, Infinity)),
      summary(found, space.volume, anonymous ? group : group && link(`#replication?prefix=${group}`, `${role ?? 'member'} of ${group}`)),
      diagnosis ? diagnosis(findings) : found.rewrite && [failed(found.rewrite), buttons(action.endRewrite('finish', name), action.endRewrite('undo', name))],
    ],
    charts,
    below: [
      section('Clients', ifPrimary(action.publish(name)),
        attached(found),
        isReplica ? quiet('Only the primary admits clients. Clone a point instead.') : clients(found, publications, placement)),
      section('Mirrors', false, mirrors(placement.mirrors)),
      section('Snapshots and clones', ifPrimary(snapshot.take([name]), snapshot.schedule([name])),
        element('div', {}, schedules && schedules((rows) => rows.filter((row) => row.volumes.includes(name)).map(scheduleLine))),
        clones ? clones((page) => tree(found, snapshots, space.snapshots, page, isReplica)) : quiet('No snapshots')),
      section('Backups', ifPrimary(backup.create([name], stores), backup.schedule([name], stores)), backups()),
    ],
  });
}

function summary(found, space, replication) {
  const [parent, parentSnapshot] = found.parent?.split('@') ?? [];
  return facts({
    State: stateOf(found),
    ...(found.condition.source && { 'Depends on': found.condition.source }),
    Mirrors: mirrorsOf(found),
    Size: bytes(found.size),
    Data: size(space.dataBytes),
    'On all mirrors': size(space.usedBytes),
    'By snapshots': size(space.snapshotBytes),
    'Saved by compression': (found.compression !== 'off' || space.savedBytes) && size(space.savedBytes),
    Encrypted: found.encrypted && 'yes',
    'Delete protection': found.deleteProtection && 'on',
    'Clone of': parent && [parent.includes('~') ? parent : volumeLink(parent), `@${parentSnapshot}`],
    Replication: replication,
  });
}

function findings({ findings: found, outlook }) {
  const converted = found.map(({ urgency, description, cause, recovery, advice, since, ...rest }) => (
    { ...rest, urgency: urgency.toUpperCase().replace('-', '_'), what: description, why: cause, doing: recovery, todo: advice, sinceMillis: Date.parse(since) }));
  return problems({ explanations: [{ findings: converted, outlook }] }, remedies);
}

function attached({ clients: rows }) {
  return element('div', {}, rows?.length > 0 && list(rows, [
    ['Attached client', (row) => element('bdi', {}, row.client), '.long'],
    ['Protocol', (row) => (row.protocol === 'nvme' ? 'NVMe' : 'NBD')],
    ['Through', (row) => row.servers.join(', ')],
  ]));
}

function clients({ name, coordinator }, publications, { uris }) {
  const use = coordinator ? `In use, and coordinated by ${coordinator}.` : 'Idle.';
  if (!publications.length) return [quiet(use, ' It has no owner and is not published, so any NBD client can take it.'), nbd({ export: name, uris })];
  return [quiet(use), publications.map(({ node, readOnly, nvme: target, nbd: exported, owner }) => owner ? ownerLine(name, node, owner) : [
    element('p.heading', {}, element('bdi', {}, node, readOnly && ' (read-only)'), buttons(action.unpublish(name, node, publications.length === 1))),
    target && nvme(target),
    exported && nbd(exported),
  ])];
}

function ownerLine(name, node, owner) {
  const { machine, user, guest, since } = owner;
  return element('p.heading', {},
    element('span', {}, 'Owned by ', element('bdi', {}, `${user} on ${machine}`), element('span.quiet', {}, ` · since ${time(since)}`, guest && `, for the guest ${guest}`)),
    buttons(action.release(name, node, owner)));
}

function nbd({ export: name, uris }) {
  // The command finds the servers only by a volume's own name.
  const servers = name.includes(':') && uris.map((uri) => ['--server', uri.split('/')[2]]);
  return [element('pre', {}, commandLine('ashlar', 'attach', name, '--device', '/dev/nbd0', servers)), quiet('For qemu: ', element('code', {}, uris.join(' or ')))];
}

function nvme({ addresses, device, hostPaths }) {
  const [, host, port] = /^\[?(.*?)]?:(\d+)$/.exec(addresses[0]) ?? [];
  return [
    host && element('pre', {}, commandLine('nvme', 'connect-all', '-t', 'tcp', '-a', host, '-s', port, '--ctrl-loss-tmo', '-1')),
    quiet('Device: ', element('code', {}, device)),
    list(hostPaths?.paths ?? [], [['Path to', (path) => path.server], ['Address', (path) => path.address, '.long'], ['State', (path) => path.state]],
      'Its paths are not known.'),
  ];
}

function mirrors(rows) {
  const state = (held) => {
    const behind = held.filter(({ inSync }) => !inSync).length;
    if (held[0].serverState !== 'alive') return element('span.degraded', {}, 'unreachable');
    return behind ? element('span.notice', {}, `${behind} not in sync`) : element('span.healthy', {}, 'in sync');
  };
  return list([...Map.groupBy(rows, ({ server }) => server)].sort(),
    [['Server', ([server]) => server], ['State', ([, held]) => state(held)], ['Extents', ([, held]) => held.length, '.number']]);
}

function scheduleLine(row) {
  return [element('div.buttons', {}, quiet(`Every ${scheduleText(row)}, keeping ${row.keep}. Next: ${time(row.next)}`), buttons(snapshot.unschedule(row))), failed(row.failure)];
}

function tree(found, snapshots, sizes, clones, isReplica) {
  const { name } = found;
  const children = Map.groupBy(clones.items, ({ parent }) => snapshots.find((row) => parent === `${name}@${row.name}`));
  const clonesOf = (row) => children.has(row) && element('ul', {}, children.get(row).map((clone) =>
    element('li', {}, volumeLink(clone.name), element('span.quiet', {}, ` · clone, ${size(clone.usedBytes)} of its own`))));
  const branch = (row) => element('li', {}, element('div.heading', {},
    element('span', {}, `@${row.name}`, element('span.quiet', {}, row.state === 'taken'
      ? ` · ${time(row.at)}, ${row.consistency}-consistent, deleting frees ${size(sizes.find(({ id }) => id === row.id)?.freesBytes)}` : ' · pending')),
    row.state === 'taken' && buttons(snapshot.clone(row), !isReplica && snapshot.revert(row, found), snapshot.remove(row))), clonesOf(row));
  return [
    element('ul', {}, element('li', {}, name, element('ul', {},
      snapshots.toSorted((a, b) => b.id - a.id).map(branch),
      children.has(undefined) && element('li', {}, 'Deleted snapshots', clonesOf(undefined))))),
    clones.next && quiet(`Only the first ${MAX_CLONES} clones are shown.`),
  ];
}
