import { element } from './dom.js';
import { bytes } from './words.js';

const NEARLY_FULL = 0.9;

export function state(server) {
  const gone = server.state !== 'alive';
  if (server.maintenance && !server.maintenance.expired) {
    return element('td.notice', { title: `until ${server.maintenance.until}` }, gone ? 'down, maintenance' : 'maintenance');
  }
  const word = gone ? 'down' : server.draining ? 'draining' : 'alive';
  return element(`td.${gone ? 'degraded' : server.draining ? 'notice' : 'healthy'}`, {}, word);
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
