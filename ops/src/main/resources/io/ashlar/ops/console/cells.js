/** The parts of a volume's row that several pages show. */

import { element } from './dom.js';
import { HEALTH } from './words.js';

/** Returns the state of the mirrors, unless clients are worse off than it suggests. */
export function healthOf({ health, condition: { readable, writable, causes, source, copiedPercent } }) {
  if (source && health === 'healthy' && !causes.length) return { ...HEALTH.healthy, word: Number.isInteger(copiedPercent) ? `copying ${copiedPercent}%` : 'copying' };
  if (health !== 'unavailable' && causes.length) {
    if (causes[0] === 'replica') return health === 'healthy' ? { ...HEALTH.healthy, word: 'replica' } : HEALTH[health] ?? HEALTH.unknown;
    if (causes[0] === 'no-primary') return { word: 'no primary', urgency: 'stopped' };
    if (readable === 'no') return { word: causes.includes('rewrite') ? 'rewriting' : 'read errors', urgency: 'stopped' };
    if (writable === 'no') return { word: 'not writable', urgency: 'stopped' };
    if (readable === 'unknown') return HEALTH.unknown;
  }
  return HEALTH[health] ?? HEALTH.unknown;
}

/** Draws a block for each configured mirror, filled if the mirror is in sync and reachable. */
export function copies({ mirrors, mirrorsReachable, condition }) {
  const usable = condition.usableMirrors ?? mirrorsReachable ?? 0;
  const blocks = Array.from({ length: mirrors }, (_, i) => element(i < usable ? 'i' : 'i.missing'));
  return element('span.copies', {}, element('span', { 'aria-hidden': 'true' }, ...blocks), `${usable} of ${mirrors}`);
}

/** Draws a volume's first labels, and the number of the others. `bdi` confines right-to-left text. */
export function labels(volume, most) {
  const all = Object.entries(volume.labels ?? {}).map(([key, value]) => element('bdi', {}, value ? `${key}=${value}` : key));
  return all.length > most ? [...all.slice(0, most), `+${all.length - most}`] : all;
}
