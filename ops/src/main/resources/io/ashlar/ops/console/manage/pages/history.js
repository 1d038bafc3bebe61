/** The pages of jobs, of events and of the audit log. */

import { element } from '../../dom.js';
import { cancelButton, jobName, jobState } from '../activity.js';
import { PAGE, clusterState, costly, get } from '../api.js';
import { filter, list, pager, time, volumeLink } from '../widgets.js';

export async function jobs({ query: { cursor } }) {
  const page = await get('jobs', { newestFirst: true, cursor, limit: PAGE });
  return () => ({
    title: 'Jobs',
    below: [list(page.items, [
      ['Started', (job) => time(job.createdAt), '.wide.short'],
      ['Job', jobName],
      ['Subject', subjectOf, '.long'],
      ['Actor', (job) => job.actor, '.quiet.wide'],
      ['State', jobState, '.long'],
      ['', cancelButton],
    ], 'No job has run in the last 24 hours.'), pager(page)],
  });
}

function subjectOf({ volume, subject = {} }) {
  const others = Object.entries(subject).filter(([kind, name]) => kind !== 'volume' || name !== volume);
  return [volume && volumeLink(volume), others.map(([kind, name]) => element('div.quiet', {}, `${kind} `, element('bdi', {}, name)))];
}

export function eventList(items) {
  return list(items, [
    ['Time', (event) => time(event.at), '.quiet.time'],
    ['Event', (event) => event.message, '.long'],
    ['Actor', (event) => event.actor, '.quiet.wide'],
  ], 'No events');
}

export async function recentEvents() {
  const { events: recent } = await clusterState();
  return () => ({ title: 'Events', below: eventList(recent.events.toReversed()) });
}

export async function events({ query: { volume, actor, cursor } }, later) {
  const found = later(`events/${volume}/${actor}`, costly('events', { newestFirst: true, volume, actor, cursor, limit: PAGE }));
  return () => ({
    title: 'Events',
    actions: [filter('volume', 'Name of a volume'), filter('actor', 'Actor')],
    below: found((page) => [eventList(page.items), pager(page)]),
  });
}

export async function audit({ query: { actor, subject, cursor } }, later) {
  const found = later(`audit/${actor}/${subject}`, costly('audit', { actor, subject, cursor, limit: PAGE }));
  return () => ({
    title: 'Audit log',
    actions: [filter('subject', 'Subject'), filter('actor', 'Actor')],
    below: found((page) => [list(page.items, [
      ['Time', (record) => time(record.at), '.quiet.time'],
      ['Actor', (record) => record.actor],
      ['Source', (record) => record.source, '.quiet.wide'],
      ['Action', (record) => `${record.action} ${record.subject}`, '.long'],
      ['Result', (record) => (record.count > 1 ? `${record.result} (${record.count} times)` : record.result)],
      ['Detail', (record) => record.detail, '.quiet.wide.long'],
    ], page.next ? 'No match among these records' : 'No records'), pager(page)]),
  });
}
