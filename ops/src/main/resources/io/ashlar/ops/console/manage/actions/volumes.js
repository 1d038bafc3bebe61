import { bytes, duration } from '../../words.js';
import { path, token, withQuery } from '../api.js';
import { nameField, parseSize, sizeField, subject, unchanged } from './fields.js';

export const create = () => ({
  label: 'Create volume',
  title: 'Create a volume',
  primary: true,
  fields: [
    nameField('Name', token.prefix),
    sizeField('Size', '1GiB'),
    { name: 'mirrors', label: 'Mirrors', type: 'number', min: 1, max: 8, value: 3 },
    { name: 'storage', label: 'Stored', options: ['plain', 'compressed', 'encrypted'] },
  ],
  steps: ({ name, size, mirrors, storage }) => [{
    target: 'volumes',
    body: {
      name,
      size: parseSize(size).bytes,
      policy: { mirrors: Number(mirrors) },
      ...{ compressed: { compression: 'zstd' }, encrypted: { encrypted: true } }[storage],
    },
    command: ['volume', 'create', name || 'NAME', '--size', parseSize(size).word, '--mirrors', mirrors,
      { compressed: ['--compression', 'zstd'], encrypted: ['--master-key', 'FILE'] }[storage]],
  }],
  go: ({ name }) => `volume/${name}`,
});

export const importLive = () => ({
  label: 'Import volume',
  title: 'Import a volume from an NBD export',
  role: 'admin',
  note: 'The volume is usable at once. The export is only read, and must not change until the copy has ended.',
  fields: [
    nameField('Name', token.prefix),
    { name: 'address', label: 'NBD address', placeholder: 'nbd://host/export' },
    { name: 'mirrors', label: 'Mirrors', type: 'number', min: 1, max: 8, value: 3 },
  ],
  steps: ({ name, address, mirrors }) => [{
    target: 'live-imports',
    body: { name, address, policy: { mirrors: Number(mirrors) }, awaitCopy: true },
    command: ['volume', 'import', name || 'NAME', address || 'ADDRESS', '--live', '--mirrors', mirrors],
  }],
});

/** Has a field for each setting that the API describes, and sends those that the user changes. */
export const configure = (volume, settings, shown = volume.policy) => ({
  label: 'Settings',
  title: `Change the settings of ${volume.name}`,
  fields: settings.map(({ name, option, syntax, description }) => ({
    name,
    label: `${option}: ${description}`,
    value: String(volume.policy[name]),
    ...(typeof volume.policy[name] === 'number' && { type: 'number', min: 0 }),
    ...(syntax.includes('|') && { options: [...new Set([String(volume.policy[name]), ...syntax.split('|')])] }),
  })),
  steps: (values) => {
    const changed = settings.filter(({ name }) => values[name] !== String(shown[name]));
    const typed = (name) => ({ number: Number(values[name]), boolean: values[name] === 'true', string: values[name] })[typeof volume.policy[name]];
    return [{
      method: 'PATCH',
      target: path`volumes/${volume.name}/policy`,
      ...unchanged(volume),
      body: Object.fromEntries(changed.map(({ name }) => [name, typed(name)])),
      command: ['volume', 'set', volume.name, changed.map(({ name, option }) => `${option}=${values[name]}`)],
    }];
  },
});

export const grow = (volume) => ({
  label: 'Grow',
  title: `Grow ${volume.name}`,
  note: `It has ${bytes(volume.size)}, and cannot shrink again.`,
  fields: [sizeField('New size')],
  steps: ({ size }) => [{
    target: path`volumes/${volume.name}/grow`,
    ...unchanged(volume),
    body: { size: parseSize(size).bytes },
    command: ['volume', 'grow', volume.name, '--size', parseSize(size).word],
  }],
});

export const rename = (volume) => ({
  label: 'Rename',
  title: `Rename ${volume.name}`,
  note: 'Its existing backups stay under the old name.',
  fields: [nameField('New name', volume.name)],
  steps: ({ name }) => [{ target: path`volumes/${volume.name}/rename`, ...unchanged(volume), body: { name }, command: ['volume', 'rename', volume.name, name] }],
  go: ({ name }) => `volume/${name}`,
});

export const label = (names) => ({
  label: 'Label',
  title: `Label ${subject(names)}`,
  fields: [{ name: 'labels', label: 'One on each line: KEY=VALUE sets a label, and KEY- removes it', type: 'textarea' }],
  steps: ({ labels }) => {
    const lines = labels.split('\n').map((line) => line.trim()).filter(Boolean);
    const removed = lines.filter((line) => /^[^=]*-$/.test(line));
    const set = lines.filter((line) => !removed.includes(line)).map((line) => /^([^=]*)=?(.*)$/s.exec(line).slice(1));
    return names.map((name) => ({
      method: 'PATCH',
      target: path`volumes/${name}/labels`,
      item: name,
      body: { set: Object.fromEntries(set), remove: removed.map((line) => line.slice(0, -1)) },
      command: ['volume', 'label', name, set.map((pair) => pair.join('=')), removed],
    }));
  },
});

export const publish = (name) => ({
  label: 'Publish',
  title: `Publish ${name}`,
  note: 'Only the clients to which a volume is published can use it. Clients without a publication lose their access.',
  fields: [
    { name: 'node', label: 'The NQN of an NVMe host, or a name for an NBD client' },
    { name: 'readOnly', label: 'Read-only', type: 'checkbox' },
    { name: 'shared', label: 'Shared with other clients', type: 'checkbox' },
  ],
  steps: ({ node, readOnly, shared }) => [{
    target: path`volumes/${name}/publications`,
    body: { node, readOnly: Boolean(readOnly), shared: Boolean(shared) },
    command: ['volume', 'publish', name, node.startsWith('nqn.') ? '--host' : '--node', node || 'NODE', readOnly && '--read-only', shared && '--shared'],
  }],
});

export const unpublish = (name, node, isLast) => ({
  label: 'Unpublish',
  title: `Unpublish ${name}`,
  note: [`${node} is disconnected, and loses any writes that it has not sent.`,
    isLast && ' This is the last publication, so any NBD client can then attach the volume.'],
  confirm: name,
  steps: () => [{ method: 'DELETE', target: path`volumes/${name}/publications/${node}`, command: ['volume', 'unpublish', name, '--node', node] }],
});

export const release = (name, node, { machine, user }) => ({
  label: 'Release',
  title: `Release ${name}`,
  note: `${user} on ${machine} may still be running. It is fenced: its requests fail, and the writes that it has not flushed may be lost.`,
  confirm: name,
  steps: () => [{ method: 'DELETE', target: path`volumes/${name}/publications/${node}`, command: ['release', name, '--yes'] }],
});

export function remove(volumes, { seconds }, go) {
  const names = subject(volumes.map(({ name }) => name));
  const sized = volumes.map(({ name, usedBytes }) => (usedBytes ? `${name} (${bytes(usedBytes)})` : name));
  return {
    label: 'Delete',
    title: `Delete ${names}`,
    note: [`All data of ${sized.join(', ')} will be lost `,
      seconds ? `after ${duration(seconds)}. Until then, you can undo this under Deleted volumes.` : 'now. This cannot be undone.', ' Clones and backups stay.'],
    confirm: names,
    fields: [{ name: 'snapshots', label: 'Also delete all snapshots', type: 'checkbox' }],
    steps: ({ snapshots }) => volumes.map((volume) => ({
      method: 'DELETE',
      target: withQuery(path`volumes/${volume.name}`, { snapshots: Boolean(snapshots) }),
      ...unchanged(volume),
      item: volume.name,
      once: volume.id,
      command: ['volume', 'delete', volume.name, snapshots && '--snapshots'],
    })),
    go,
  };
}

export const protect = ({ name, deleteProtection: isOn }) => ({
  label: isOn ? 'Unprotect' : 'Protect',
  role: isOn ? 'admin' : 'volumes',
  title: `${isOn ? 'Unprotect' : 'Protect'} ${name}`,
  note: isOn ? 'It can then be deleted again.' : 'Every deletion of it is then refused.',
  steps: () => [{ method: 'PUT', target: path`volumes/${name}/delete-protection`, body: { enabled: !isOn }, command: ['volume', isOn ? 'unprotect' : 'protect', name] }],
});

export const undelete = (volume) => ({
  label: 'Undelete',
  title: `Undelete ${volume.name}~${volume.id}`,
  note: 'It comes back with its snapshots, settings, labels and schedules, but without publications.',
  fields: [nameField('Name', volume.name)],
  steps: ({ name }) => [{
    target: path`deleted-volumes/${volume.id}/undelete`, body: { name }, command: ['volume', 'undelete', `${volume.name}~${volume.id}`, '--as', name || 'NEW'],
  }],
  go: ({ name }) => `volume/${name}`,
});

export const purge = ({ name, id }) => ({
  label: 'Purge',
  role: 'admin',
  title: `Purge ${name}~${id}`,
  note: 'All its data will be lost now. This cannot be undone.',
  confirm: name,
  steps: () => [{ method: 'DELETE', target: path`deleted-volumes/${id}`, command: ['volume', 'purge', `${name}~${id}`] }],
});

export const flatten = (name) => ({
  label: 'Flatten',
  title: `Flatten ${name}`,
  note: 'It gets its own copy of the data that it shares with its parent.',
  steps: () => [{ target: path`volumes/${name}/flatten`, command: ['volume', 'flatten', name] }],
});

/** `verb` is 'finish' or 'undo'. */
export const endRewrite = (verb, name) => ({
  label: verb === 'undo' ? 'Undo' : 'Finish',
  title: `${verb === 'undo' ? 'Undo' : 'Finish'} the rewrite of ${name}`,
  ...(verb === 'undo' && { note: 'The volume gets its previous content back. If a restore has created it, it is deleted.', confirm: name }),
  steps: () => [{ target: path`volumes/${name}/rewrite/${verb}`, command: ['rewrite', verb, name] }],
});

export const lowerMinCopies = (name, copies) => ({
  label: 'Lower',
  title: `Lower the minimum of copies of ${name} to ${copies}`,
  note: 'Writes continue, with less redundancy.',
  steps: () => [{
    method: 'PATCH', target: path`volumes/${name}/policy`, body: { minCopies: Number(copies) }, command: ['volume', 'set', name, '--min-copies', copies],
  }],
});
