import { element } from '../../dom.js';
import { count, duration } from '../../words.js';
import * as action from '../actions/backups.js';
import { scheduleText } from '../actions/fields.js';
import { PAGE, all, costly, get, path } from '../api.js';
import { asOf, buttons, choice, failed, filter, link, list, pager, quiet, section, size, time, volumeLinks } from '../widgets.js';

const NO_STORE = "There is no backup store. Add one with 'ashlar store add'.";

/** Lists the schedules and the volumes in a store, or with a name that volume's backups. */
export async function backups({ name, query }, later) {
  const stores = await all('backup-stores');
  if (name) {
    const { items } = await get('volumes', { prefix: name, limit: 1 });
    const content = backupsOf(items.find((row) => row.name === name) ?? { name }, stores, later, Infinity);
    return () => ({ title: `Backups of ${name}`, below: content() });
  }
  const store = (stores.find((each) => each.name === query.store) ?? stores[0])?.name;
  const stored = store && later(`${store}/${query.prefix}`, costly(path`backup-stores/${store}/volumes`, { prefix: query.prefix, cursor: query.cursor, limit: PAGE }));
  const schedules = await costly('backup-schedules', { cursor: query.schedules, limit: PAGE });
  return () => ({
    title: 'Backups',
    above: section('Schedules', asOf(schedules), scheduleList(schedules.items, 'None. Select volumes to schedule their backups.', stores), pager(schedules, 'schedules')),
    below: section('Volumes with backups',
      store && element('div.buttons', {}, choice('store', 'Store', stores.map((each) => each.name)), filter('prefix', 'Name starts with')),
      stored ? stored((page) => [list(page.items, [['Volume', (row) => link(`#backups/${row.name}`, row.name)]], 'None'), pager(page)]) : quiet(NO_STORE)),
  });
}

/** The page without a token: the first schedules, those that fail before the others, and the newest snapshots. */
export async function backupSummary(_, later) {
  const snapshots = later('snapshots', get('./snapshots.json'));
  const { first: { schedules, runners }, volumeCounts, total, failing } = await get('./backups.json');
  return () => ({
    title: 'Backups',
    above: section('Schedules', quiet(`${schedules.length} of ${count(total, 'schedule')}, ${failing} failing or overdue, ${count(runners.length, 'runner')}`),
      scheduleList(schedules.map((row) => ({ ...row, unnamed: volumeCounts[row.id] - row.volumes.length })), 'None')),
    below: section('Newest snapshots', false, snapshots(({ newest }) => list(newest, [
      ['Snapshot', (row) => `${row.volume}@${row.name}`, '.long'],
      ['Taken', (row) => (row.state === 'taken' ? time(row.at) : 'pending')],
      ['Size', (row) => size(row.size), '.number'],
    ], 'None'))),
  });
}

/** Shows what the metadata group has recorded of a volume's backups. It needs no access to a store. */
export function recordedBackups({ lastBackup: last, backupSchedules }) {
  return [
    quiet(last ? `Last backup: ${duration(last.ageSeconds)} ago, in ${last.store}.` : 'No backup is recorded.'),
    backupSchedules.map(({ period, store, failure }) => [quiet(`Scheduled every ${period} to ${store}.`), failed(failure)]),
  ];
}

/** Reads a volume's schedules and backups, and returns a function that builds their lists. */
export function backupsOf({ name: volume, id }, stores, later, most) {
  const schedules = later('backup schedules', all('backup-schedules', {}, costly));
  const lists = stores.map(({ name: store }) => {
    const found = later(store, all(path`backup-stores/${store}/volumes/${volume}/backups`, {}, costly));
    return () => element('div', {}, found((rows) => [
      backupList(rows.map((row) => ({ ...row, store, stores, volume })).sort((a, b) => (b.at ?? '9').localeCompare(a.at ?? '9')).slice(0, most), store, id),
      rows.length > most && element('p', {}, link(`#backups/${volume}`, `All ${rows.length} backups`)),
    ]));
  });
  return () => [
    schedules((rows) => scheduleList(rows.filter((row) => row.volumes.includes(volume)), 'No schedule', stores)),
    lists.length ? lists.map((build) => build()) : quiet(NO_STORE),
  ];
}

function scheduleList(rows, empty, stores = []) {
  return list(rows, [
    ['Schedule of', (row) => [volumeLinks(row.volumes), row.unnamed > 0 && ` and ${row.unnamed} more`, failed(row.failure), failed(row.drill?.failure)], '.long'],
    ['Store', (row) => row.store ?? 'not offered here', '.wide'],
    ['Every', scheduleText],
    ['Last backup', (row) => [element(row.overdue ? 'span.at-risk' : 'span', {}, time(row.lastGood), row.overdue && ', overdue'),
      row.damaged?.length > 0 && failed(`damaged backups of ${row.damaged.join(', ')}`)]],
    ['Next', (row) => time(row.next), '.wide'],
    ['State', (row) => row.state, '.wide'],
    ['', (row) => buttons(action.run(row, stores), action.unschedule(row, stores))],
  ], empty);
}

function backupList(rows, store, volumeId) {
  const isOwn = (row) => row.volumeId === volumeId;
  return list(rows, [
    [`Backup in ${store}`, (row) => [row.name, failed(row.damage), row.damaged ? failed('damaged') : volumeId && !isOwn(row) && failed('of an earlier volume with this name')], '.long'],
    ['Content of', (row) => row.at && time(row.at), '.wide'],
    ['Data', (row) => size(row.data), '.number'],
    ['', (row) => buttons(...(row.damaged ? [] : [action.restore(row), action.verify(row), isOwn(row) && action.overwrite(row)]), action.remove(row))],
  ], `No backups in ${store}`);
}
