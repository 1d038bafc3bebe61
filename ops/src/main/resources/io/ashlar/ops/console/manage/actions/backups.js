import { path } from '../api.js';
import { keepField, nameField, refuseReplacing, scheduleBody, scheduleFields, scheduleWords, subject } from './fields.js';

/** Returns the options that open a store in a command. */
const storeOptions = (stores, store) => (stores.find(({ name }) => name === store)?.options ?? '--store LOCATION').split(' ');
/** Selecting a schedule needs no key. */
const scheduleOptions = (stores, store) => storeOptions(stores, store).slice(0, 2);

const storeField = (stores) => ({ name: 'store', label: 'Store', options: stores.map(({ name }) => name) });
const target = ({ store, volume, name }) => path`backup-stores/${store}/volumes/${volume}/backups/${name}`;
const fullName = ({ volume, name }) => `${volume}@${name}`;

export const create = (names, stores) => stores.length > 0 && {
  label: 'Back up',
  title: `Back up ${subject(names)}`,
  note: names.length > 1 && 'Each is backed up at its own instant.',
  fields: [storeField(stores)],
  steps: ({ store }) => names.map((name) =>
    ({ target: path`backup-stores/${store}/volumes/${name}/backups`, body: {}, item: name, command: ['backup', 'create', name, storeOptions(stores, store)] })),
};

export const schedule = (names, stores) => stores.length > 0 && {
  label: 'Schedule backups',
  title: `Schedule backups of ${subject(names)}`,
  note: 'With a number to keep, the schedule deletes its own older backups.',
  check: ({ store }) => refuseReplacing('backup-schedules', names, (row) => row.store === store),
  fields: [storeField(stores), ...scheduleFields('1d'), { ...keepField(), optional: true }],
  steps: ({ store, keep, ...values }) => [{
    target: 'backup-schedules',
    body: { volumes: names, store, ...scheduleBody(values), ...(keep && { keep: { last: Number(keep) } }) },
    command: ['backup', 'schedule', names, storeOptions(stores, store), scheduleWords(values), keep && ['--keep', keep]],
  }],
};

export const run = ({ id, volumes, store }, stores) => ({
  label: 'Run now',
  title: `Run the backup schedule of ${subject(volumes)}`,
  steps: () => [{ target: `backup-schedules/${id}/run`, command: ['backup', 'run', volumes, scheduleOptions(stores, store)] }],
});

export const unschedule = ({ id, volumes, store }, stores) => ({
  label: 'Unschedule',
  title: `Unschedule the backups of ${subject(volumes)}`,
  role: store ? 'volumes' : 'admin',
  note: 'Existing backups stay, but no more are made.',
  steps: () => [{ method: 'DELETE', target: `backup-schedules/${id}`, command: ['backup', 'unschedule', volumes, scheduleOptions(stores, store)] }],
});

export const restore = (backup) => ({
  label: 'Restore',
  title: `Restore ${fullName(backup)}`,
  fields: [
    nameField('New volume', `${backup.volume}-restored`),
    { name: 'mirrors', label: 'Mirrors', type: 'number', min: 1, max: 8, optional: true, placeholder: 'As in the backup' },
    { name: 'instant', label: 'Usable at once, while a runner copies the data', type: 'checkbox' },
  ],
  steps: ({ name, mirrors, instant }) => [{
    target: `${target(backup)}/restore`,
    body: { to: name, ...(mirrors && { policy: { mirrors: Number(mirrors) } }), ...(instant && { instant: true, awaitCopy: true }) },
    command: ['backup', 'restore', fullName(backup), '--to', name, mirrors && ['--mirrors', mirrors], instant ? ['--instant'] : [], storeOptions(backup.stores, backup.store)],
  }],
});

export const overwrite = (backup) => ({
  label: 'Restore in place',
  title: `Overwrite ${backup.volume} with ${backup.name}`,
  note: `${backup.volume} loses all changes since this backup. Its present content is kept in a new snapshot.`,
  confirm: backup.volume,
  steps: () => [{
    target: `${target(backup)}/restore`,
    body: { to: backup.volume, overwrite: true },
    command: ['backup', 'restore', fullName(backup), '--to', backup.volume, '--overwrite', storeOptions(backup.stores, backup.store)],
  }],
});

export const verify = (backup) => ({
  label: 'Verify',
  title: `Verify ${fullName(backup)}`,
  steps: () => [{ target: `${target(backup)}/verify`, command: ['backup', 'verify', fullName(backup), storeOptions(backup.stores, backup.store)] }],
});

export const remove = (backup) => ({
  label: 'Delete',
  title: `Delete the backup ${fullName(backup)}`,
  note: 'This backup can then no longer be restored, and that cannot be undone. The others stay complete.',
  confirm: backup.name,
  steps: () => [{ method: 'DELETE', target: target(backup), command: ['backup', 'delete', fullName(backup), storeOptions(backup.stores, backup.store)] }],
});
