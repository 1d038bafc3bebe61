/** The actions on servers, devices and replication groups. */

import { path } from '../api.js';
import { periodField } from './fields.js';

/** Starts or ends the drain of a server, or of one of its devices. */
export const drain = (draining, server, device) => ({
  label: draining ? 'Drain' : 'End drain',
  title: `${draining ? 'Drain' : 'End the drain of'} ${device ? `${device.path} of ` : ''}${server}`,
  role: 'operator',
  note: draining ? 'Its mirrors move elsewhere, and it gets no new ones.' : 'It can get mirrors again.',
  steps: () => [{
    ...(!draining && { method: 'PUT', body: { draining } }),
    target: device ? path`servers/${server}/devices/${device.id}/drain` : path`servers/${server}/drain`,
    command: [device ? 'device' : 'server', draining ? 'drain' : 'undrain', server, device?.path],
  }],
});

export const enterMaintenance = (server) => ({
  label: 'Enter maintenance',
  title: `Put ${server} into maintenance mode`,
  role: 'operator',
  note: 'The server can be stopped when this has succeeded. Its mirrors are not rebuilt elsewhere meanwhile.',
  fields: [
    periodField('For', '1h'),
    { name: 'noSpare', label: 'Accept that volumes have no spare mirror, and that those of one mirror are unavailable', type: 'checkbox' },
  ],
  steps: ({ period, noSpare }) => [{
    target: path`servers/${server}/maintenance/enter`,
    body: { period, allowNoSpare: Boolean(noSpare) },
    command: ['server', 'maintenance', 'enter', server, '--for', period, noSpare && '--allow-no-spare'],
  }],
});

export const exitMaintenance = (server, isDown) => ({
  label: 'Exit maintenance',
  title: `End the maintenance of ${server}`,
  role: 'operator',
  fields: [{ name: 'noWait', label: 'Do not wait for the server. If it stays down, its mirrors are rebuilt elsewhere', type: 'checkbox', checked: isDown }],
  steps: ({ noWait }) => [{
    target: path`servers/${server}/maintenance/exit`, body: { noWait: Boolean(noWait) }, command: ['server', 'maintenance', 'exit', server, noWait && '--no-wait'],
  }],
});

export const removeServer = (server) => ({
  label: 'Remove',
  title: `Remove ${server}`,
  role: 'admin',
  note: 'The cluster forgets the server and its devices. This cannot be undone.',
  confirm: server,
  steps: () => [{ method: 'DELETE', target: path`servers/${server}`, command: ['server', 'remove', server] }],
});

export const drill = ({ name, volumes, points }) => points.length > 0 && {
  label: 'Drill',
  title: `Run a drill of ${name}`,
  note: 'Each volume of the point gets a writable clone. Replication continues.',
  fields: [
    { name: 'point', label: 'Point', options: ['newest', ...points.map((point) => point.name).toReversed()] },
    { name: 'suffix', label: 'Suffix of the clones', value: '-test' },
  ],
  steps: ({ point, suffix }) => [{
    target: path`replications/${name}/test`,
    body: point === 'newest' ? { suffix } : { point, suffix },
    command: ['replication', 'test', name, point !== 'newest' && ['--point', point], `--suffix=${suffix}`],
  }],
  go: ({ suffix }) => `volume/${volumes[0]}${suffix}`,
};

export const rejoin = (name) => ({
  label: 'Rejoin',
  title: `Rejoin ${name} as the replica`,
  note: "Clients here lose their access, and the volumes get the other cluster's content. Their own is kept in snapshots.",
  confirm: name,
  steps: () => [{ target: path`replications/${name}/rejoin`, command: ['replication', 'rejoin', name] }],
});
