import { path } from '../api.js';
import { keepField, nameField, refuseReplacing, scheduleBody, scheduleFields, scheduleWords, subject, unchanged } from './fields.js';

const SECONDS = { s: 1, m: 60, h: 3600, d: 86_400, w: 604_800 };

const seconds = (period) => parseFloat(period) * SECONDS[/[a-z]/.exec(period.toLowerCase())];

export const take = (names) => ({
  label: 'Take snapshot',
  title: `Take a snapshot of ${subject(names)}`,
  note: names.length > 1 && 'All are taken at the same instant.',
  fields: [nameField('Name', new Date().toISOString().replace(/\.\d+/, '').replaceAll(':', '-'))],
  steps: ({ name }) => [{
    target: 'snapshot-groups', body: { volumes: names, name }, command: ['snapshot', 'create', names.map((volume) => `${volume}@${name}`)],
  }],
});

export const clone = ({ volume, name: snapshot }) => ({
  label: 'Clone',
  title: `Clone ${volume}@${snapshot}`,
  fields: [nameField('New volume', `${volume}-clone`)],
  steps: ({ name }) => [{
    target: path`volumes/${volume}/snapshots/${snapshot}/clone`, body: { name }, command: ['snapshot', 'clone', `${volume}@${snapshot}`, name],
  }],
});

export const revert = ({ volume, name }, found) => ({
  label: 'Revert',
  title: `Revert ${volume} to ${name}`,
  note: `${volume} loses all changes since this snapshot. Its present content is kept in a new snapshot.`,
  confirm: volume,
  steps: () => [{ target: path`volumes/${found.name}/snapshots/${name}/revert`, ...unchanged(found), command: ['snapshot', 'revert', `${found.name}@${name}`] }],
});

export const remove = ({ volume, name }) => ({
  label: 'Delete',
  title: `Delete ${volume}@${name}`,
  note: 'The content of this snapshot will be lost, and that cannot be undone. The volume and its clones stay as they are.',
  confirm: name,
  steps: () => [{ method: 'DELETE', target: path`volumes/${volume}/snapshots/${name}`, command: ['snapshot', 'delete', `${volume}@${name}`] }],
});

export const schedule = (names) => ({
  label: 'Schedule',
  title: `Schedule snapshots of ${subject(names)}`,
  note: 'The schedule deletes its own snapshots beyond the number to keep.',
  check: ({ period }) => refuseReplacing('snapshot-schedules', names, (row) => seconds(row.period) === seconds(period)),
  fields: [...scheduleFields('1h'), keepField(24)],
  steps: ({ keep, ...values }) => [{
    target: 'snapshot-schedules',
    body: { volumes: names, ...scheduleBody(values), keep: Number(keep) },
    command: ['snapshot', 'schedule', names, scheduleWords(values), '--keep', keep],
  }],
});

export const unschedule = ({ id, volumes, period }) => ({
  label: 'Unschedule',
  title: `Unschedule the snapshots of ${subject(volumes)}`,
  note: 'Existing snapshots stay.',
  steps: () => [{ method: 'DELETE', target: `snapshot-schedules/${id}`, command: ['snapshot', 'unschedule', volumes, '--every', period] }],
});
