/** The pages of jobs and of events. */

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
      ['Volume', (job) => job.volume && volumeLink(job.volume)],
      ['State', jobState, '.long'],
      ['', cancelButton],
    ], 'No job has run in the last 24 hours.'), pager(page)],
  });
}

export function eventList(items) {
  return list(items, [['Time', (event) => time(event.at), '.quiet.time'], ['Event', (event) => event.message, '.long']], 'No events');
}

export async function recentEvents() {
  const { events: recent } = await clusterState();
  return () => ({ title: 'Events', below: eventList(recent.events.toReversed()) });
}

export async function events({ query: { volume, cursor } }, later) {
  const found = later(`events/${volume}`, costly('events', { newestFirst: true, volume, cursor, limit: PAGE }));
  return () => ({
    title: 'Events',
    actions: filter('volume', 'Name of a volume'),
    below: found((page) => [eventList(page.items), pager(page)]),
  });
}
