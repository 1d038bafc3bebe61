import { copies, healthOf, labels } from '../../cells.js';
import { element } from '../../dom.js';
import { ratesOf } from '../../rates.js';
import { bytes, latency, past } from '../../words.js';
import * as backup from '../actions/backups.js';
import * as snapshot from '../actions/snapshots.js';
import { create, importLive, label, purge, remove, undelete } from '../actions/volumes.js';
import { PAGE, all, costly, get, may, token } from '../api.js';
import { anonymous } from '../session.js';
import { asOf, buttons, choice, filter, list, pager, section, size, time, volumeLink } from '../widgets.js';

/** The ids of the selected volumes. One that the page no longer shows is deselected. */
const selected = new Set();
addEventListener('hashchange', () => selected.clear());

export function stateOf(volume) {
  const { word, urgency } = healthOf(volume);
  return element(`span.${urgency}`, {}, word);
}

export const mirrorsOf = ({ policy, condition }) => copies({ mirrors: policy.mirrors, condition });

/** Omits the labels that Ashlar sets for itself. */
export function labelsOf(volume, most) {
  return labels({ labels: Object.fromEntries(Object.entries(volume.labels).filter(([key]) => !key.startsWith('ashlar.io/'))) }, most);
}

function resyncOf({ name }) {
  const left = ratesOf(name)?.copyLeftBytes;
  return left > 0 && element('span.quiet', {}, `, ${bytes(left)} to copy`);
}

/** Names the only client, or counts several. An NVMe host is named by the end of its NQN. */
function clientsOf({ clients }) {
  if (!clients) return '';
  if (clients.length !== 1) return clients.length ? `${clients.length} clients` : element('span.quiet', {}, 'none');
  const [{ client, protocol }] = clients;
  return element('bdi', { title: client }, protocol === 'nvme' ? client.split(':').at(-1) : client);
}

function latencyOf({ name }) {
  const rate = ratesOf(name);
  return rate?.reads || rate?.writes ? latency(rate.waitMillis) : '';
}

function checkbox(text, items) {
  const onclick = ({ target }) => {
    items.forEach(({ id }) => (target.checked ? selected.add(id) : selected.delete(id)));
    dispatchEvent(new Event('redraw'));
  };
  return element('input', { type: 'checkbox', 'aria-label': text, 'data-key': text, checked: items.every(({ id }) => selected.has(id)), onclick });
}

export async function volumes({ query: { search, health, sort, cursor, deletedCursor } }) {
  const [page, stores, deleted, undeletion] = await Promise.all([
    search || health || sort
      ? costly('volumes', { search, health, sort: sort ?? 'name', cursor, limit: PAGE })
      : get('volumes', { cursor, limit: PAGE }),
    !anonymous && all('backup-stores'),
    !anonymous && get('deleted-volumes', { cursor: deletedCursor, limit: PAGE }),
    !anonymous && get('undelete-period'),
  ]);
  const backups = !token.prefix && page.items.length > 0 && await get(`./last-backups/${page.items.map(({ id }) => id).join(',')}`);
  return () => {
    const chosen = page.items.filter(({ id }) => selected.has(id));
    selected.difference(new Set(chosen.map(({ id }) => id))).forEach((id) => selected.delete(id));
    const names = chosen.map(({ name }) => name);
    return {
      title: 'Volumes',
      actions: chosen.length
        ? [element('span', {}, `${chosen.length} selected`),
          buttons(snapshot.take(names), backup.create(names, stores), backup.schedule(names, stores), label(names), remove(chosen, undeletion))]
        : buttons(importLive(), create()),
      above: element('div.buttons', {},
        filter('search', 'Search names and labels'), choice('health', 'Any state', ['', 'healthy', 'degraded', 'unavailable']), asOf(page)),
      below: [list(page.items, [
        may('volumes') && [checkbox('Select all on this page', page.items), (row) => checkbox(`Select ${row.name}`, [row]), '.select'],
        ['Volume', (row) => volumeLink(row.name), '.long', ''],
        ['State', (row) => [stateOf(row), resyncOf(row)], '', 'health'],
        ['Mirrors', mirrorsOf, '.wide'],
        ['Size', (row) => bytes(row.size), '.number', 'size'],
        ['Data', (row) => size(row.usedBytes), '.number', 'used'],
        ['Read/s', (row) => bytes(ratesOf(row.name)?.readBytes ?? 0), '.number.wide'],
        ['Written/s', (row) => bytes(ratesOf(row.name)?.writtenBytes ?? 0), '.number.wide'],
        ['Latency', latencyOf, '.number.wide'],
        backups && ['Backup', ({ id }) => (backups[id] ? `${past(backups[id])} ago` : element('span.quiet', {}, 'none')), '.wide.short'],
        ['Clients', clientsOf, '.wide.short'],
        ['Coordinator', (row) => row.coordinator ?? element('span.quiet', {}, 'idle'), '.wide.short'],
        ['Labels', (row) => element('span.labels', {}, labelsOf(row, 2)), '.wide'],
      ], search || health || cursor ? 'No volume matches.' : 'There are no volumes yet.'), pager(page), deleted && deleted.items.length > 0 && deletedVolumes(deleted)],
    };
  };
}

function deletedVolumes(page) {
  return section('Deleted volumes', false, list(page.items, [
    ['Volume', ({ name, id }) => `${name}~${id}`, '.long'],
    ['Size', (row) => bytes(row.size), '.number.wide'],
    ['Deleted', (row) => time(row.deletedAt), '.wide'],
    ['Expires', (row) => time(row.expiresAt)],
    may('volumes') && ['Actions', (row) => buttons(undelete(row), purge(row))],
  ]), pager(page, 'deletedCursor'));
}
