import { element } from './dom.js';
import { bytes } from './words.js';

const NEARLY_FULL = 0.9;
/** A device with less free space is full. The alerts and 'explain' use the same threshold. */
const FULL_BYTES = 1 << 20;

/** Draws one row per device. A server's own cells span the rows of its devices. */
export function showServers(servers) {
  const table = document.getElementById('servers');
  table.querySelectorAll('tbody').forEach((old) => old.remove());
  table.append(...servers.map(body));
}

function body(server) {
  const devices = server.devices.length ? server.devices : [undefined];
  return element('tbody', {}, ...devices.map((device, index) => row(server, device, index)));
}

function row(server, device, index) {
  const span = { rowspan: server.devices.length || 1 };
  const first = index === 0;
  const cells = first ? [element('th', { ...span, scope: 'row' }, server.name), state(server, span)] : [];
  cells.push(...(device ? deviceCells(device) : [element('td.quiet', { colspan: 3 }, 'no device')]));
  if (first) {
    cells.push(
      element('td.number.wide', span, server.mirrors),
      element('td.wide', span, server.zone),
      element('td.wide', span, server.version ?? ''),
    );
  }
  return element('tr', {}, ...cells);
}

export function state(server, span) {
  const gone = server.state !== 'alive';
  if (server.maintenance && !server.maintenance.expired) {
    return element('td.notice', { ...span, title: `until ${server.maintenance.until}` }, gone ? 'down, maintenance' : 'maintenance');
  }
  const word = gone ? 'down' : server.draining ? 'draining' : 'alive';
  return element(`td.${gone ? 'degraded' : server.draining ? 'notice' : 'healthy'}`, span, word);
}

function deviceCells(device) {
  const failed = device.state !== 'online';
  return [
    element('td.path', { title: device.path }, element('bdi', {}, device.path), ...(failed ? [element('span.degraded', {}, ' failed')] : [])),
    element('td', {}, use(device)),
    element('td.number', {}, bytes(device.capacity)),
  ];
}

/** Whether a device is online and known to be full. */
export function isFull(device) {
  return device.state === 'online' && typeof device.free === 'number' && device.free < FULL_BYTES;
}

/** Draws the used share of the usable space, which excludes the device's own overhead. */
export function use(device) {
  if (device.free === null || device.free === undefined) return element('span.quiet', {}, 'unknown');
  const usable = device.used + device.free;
  const part = device.free > 0 ? device.used / usable : 1;
  const bar = element('span.bar', { 'aria-hidden': 'true' }, element('span'));
  bar.firstChild.style.inlineSize = `${100 * part}%`;
  bar.classList.toggle('full', part > NEARLY_FULL);
  return element('span.use', { title: `${bytes(device.free)} free of ${bytes(usable)} usable` }, bar, `${Math.round(100 * part)} %`);
}
