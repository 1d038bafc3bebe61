import { element, show, table } from './dom.js';
import { bytes, count, moment } from './words.js';

/** Draws the cluster's newest snapshots. */
export function showSnapshots({ newest, total }) {
  document.getElementById('snapshots-note').textContent =
    total > newest.length ? `The newest ${newest.length} of ${count(total, 'snapshot')}` : total ? count(total, 'snapshot') : 'None';
  show(document.getElementById('snapshots'),
    ...(newest.length ? [snapshotTable(newest, ({ volume, name }) => `${volume}@${name}`)] : []));
}

/** Creates a table of snapshots, in which `title` gives the name of each. */
export function snapshotTable(snapshots, title) {
  return table([['Snapshot'], ['Taken'], ['Source', '.wide'], ['Size', '.number']], snapshots.map((snapshot) => element('tr', {},
    element('th.long', { scope: 'row' }, title(snapshot)),
    snapshot.state === 'taken' ? element('td', {}, moment(Date.parse(snapshot.at))) : element('td.notice', {}, 'pending'),
    element('td.wide', {}, snapshot.schedule ? 'schedule' : 'manual'),
    element('td.number', {}, bytes(snapshot.size)))));
}
