import { element, show } from './dom.js';
import { use } from './servers.js';
import { bytes, count } from './words.js';

/** Draws the space of each device class. Only devices that report their use are counted. */
export function showCapacity(servers) {
  const all = servers.flatMap((server) => server.devices);
  const known = servers.filter((server) => server.state === 'alive').flatMap((server) => server.devices)
    .filter((device) => device.state === 'online' && typeof device.free === 'number');
  const classes = [...new Set(known.map((device) => device.deviceClass ?? ''))].sort();
  const parts = classes.length < 2 ? [] : classes.map((name) =>
    row(name || 'no class', known.filter((device) => (device.deviceClass ?? '') === name)));
  show(document.querySelector('#capacity tbody'), ...(known.length ? [row('All', known)] : []), ...parts);
  const missing = all.length - known.length;
  document.getElementById('capacity-note').textContent = [
    'Each mirror counts separately.',
    missing ? `Not included: ${count(missing, 'device')} that ${missing === 1 ? 'has' : 'have'} failed or sent no report.` : '',
  ].join(' ');
}

function row(name, devices) {
  const [used, free, placed] = ['used', 'free', 'placed'].map((key) => devices.reduce((sum, device) => sum + device[key], 0));
  const usable = used + free;
  return element('tr', {},
    element('th', { scope: 'row' }, name),
    element('td', {}, use({ used, free })),
    element('td.number.wide', {}, bytes(used)),
    element('td.number', {}, bytes(free)),
    element('td.number', {}, bytes(usable)),
    element('td.number', {}, bytes(placed),
      element('span.quiet.wide', {}, usable ? `, ${Math.round((100 * placed) / usable).toLocaleString('en')} % of usable` : '')));
}
