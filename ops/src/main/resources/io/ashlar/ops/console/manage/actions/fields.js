/** The fields and wording that several actions share. */

import { bytes as bytesText, count } from '../../words.js';
import { all, get } from '../api.js';

const UNITS = 'KMGT';

export const nameField = (label, value) => ({ name: 'name', label, value, spellcheck: 'false' });
export const periodField = (label, value) => ({ name: 'period', label: `${label}, such as 30m, 6h or 1d`, value });
export const keepField = (value) => ({ name: 'keep', label: 'Number to keep', type: 'number', min: 1, value });
export const sizeField = (label, value) =>
  ({ name: 'size', label: `${label}, in MiB, GiB or TiB`, value, pattern: '\\s*\\d+(\\.\\d+)?\\s*[KMGTkmgt]([iI][bB])?\\s*' });

/** The optional settings that schedules of all kinds have, each with its option in a command. */
const SCHEDULE_SETTINGS = [
  { name: 'at', option: '--at', label: 'Time of day, such as 02:30' },
  { name: 'timeZone', option: '--time-zone', label: 'Time zone, such as Europe/Berlin; UTC if empty' },
  { name: 'weekday', option: '--on', label: 'Weekday of a weekly schedule, such as sunday' },
];
const given = (values) => SCHEDULE_SETTINGS.filter(({ name }) => values[name]);

export const scheduleFields = (period) => [periodField('Every', period), ...SCHEDULE_SETTINGS.map(({ name, label }) => ({ name, label, optional: true }))];
export const scheduleBody = (values) => ({ period: values.period, ...Object.fromEntries(given(values).map(({ name }) => [name, values[name]])) });
export const scheduleWords = (values) => ['--every', values.period, ...given(values).flatMap(({ name, option }) => [option, values[name]])];
export const scheduleText = ({ period, at, timeZone, weekday }) => period + (timeZone ? `, ${weekday ?? 'at'} ${at} ${timeZone}` : '');

/** Returns the bytes of a size field, rounded up to sectors, and the same size for a command. */
export function parseSize(text) {
  const [, number, unit] = /^([\d.]+)\s*([KMGT])/.exec(text.toUpperCase()) ?? [];
  if (!unit) return { word: 'SIZE' };
  const bytes = 512 * Math.ceil(2 * number * 1024 ** UNITS.indexOf(unit));
  return { bytes, word: number.includes('.') ? bytes : `${number}${unit}iB` };
}

const settingsOf = ({ name, size, policy, labels }) => ({ name, size: bytesText(size), ...policy, labels: JSON.stringify(labels) });

/** Makes a request fail if the volume is no longer the one that the page showed. `reload` then updates it. */
export const unchanged = (volume) => ({
  headers: { 'If-Match': volume.etag },
  async reload() {
    const [latest] = (await get('volumes', { id: volume.id })).items;
    if (!latest || latest.etag === volume.etag) return undefined;
    const before = settingsOf(volume);
    const changes = Object.entries(settingsOf(Object.assign(volume, latest))).filter(([key, value]) => value !== before[key]);
    return `Someone else has changed the volume: ${changes.map(([key, value]) => `${key} is now ${value}`).join(', ')}. Send the form again to go on.`;
  },
});

/** Names one volume, or counts several. */
export const subject = (names) => (names.length === 1 ? names[0] : count(names.length, 'volume'));

/** A form has fewer settings than a schedule, so replacing one could silently shorten its retention. */
export async function refuseReplacing(list, names, isSame) {
  const taken = (await all(list)).filter(isSame).flatMap((row) => row.volumes).find((name) => names.includes(name));
  if (taken) throw new Error(`volume ${taken} has such a schedule already: unschedule it first`);
}
