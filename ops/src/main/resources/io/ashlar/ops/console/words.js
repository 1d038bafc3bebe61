/** Formats numbers, times and states for display. */

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB', 'PiB'];

export function bytes(count) {
  let unit = 0;
  let size = count;
  while (size >= 1024 && unit < UNITS.length - 1) {
    size /= 1024;
    unit++;
  }
  return `${Number(size.toFixed(unit ? 1 : 0))} ${UNITS[unit]}`;
}

/** Formats a number with at most three digits, as in 12.3k. */
export function short(number) {
  const [divisor, suffix] = number >= 999_500 ? [1e6, 'M'] : number >= 1000 ? [1e3, 'k'] : [1, ''];
  return `${Number((number / divisor).toPrecision(3))}${suffix}`;
}

export function latency(millis) {
  return millis >= 1000 ? `${Number((millis / 1000).toPrecision(2))} s` : `${Number(millis.toPrecision(2))} ms`;
}

export function count(number, noun) {
  return `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`;
}

/** The label and urgency of each health state. */
export const HEALTH = {
  unavailable: { word: 'unavailable', urgency: 'stopped' },
  degraded: { word: 'degraded', urgency: 'degraded' },
  unknown: { word: 'unknown', urgency: 'notice' },
  healthy: { word: 'healthy', urgency: 'healthy' },
};

export const URGENCY = {
  STOPPED: 'I/O blocked',
  UNKNOWN: 'Unknown',
  AT_RISK: 'At risk',
  DEGRADED: 'Degraded',
  NOTICE: 'Notice',
  HEALTHY: 'Healthy',
};

/** The time since `millis`, in a suitable unit. */
export function past(millis) {
  return duration(Math.max(0, Math.round((Date.now() - millis) / 1000)));
}

export function duration(seconds) {
  if (seconds < 120) return `${5 * Math.ceil(seconds / 5)} s`;
  if (seconds < 7200) return `${Math.floor(seconds / 60)} min`;
  return seconds < 172_800 ? `${Math.floor(seconds / 3600)} h` : `${Math.floor(seconds / 86_400)} days`;
}

/** Formats a time with its zone, and with the date unless it is today. */
export function moment(millis) {
  const at = new Date(millis);
  const today = at.toDateString() === new Date().toDateString();
  return at.toLocaleString([], { timeStyle: 'long', hourCycle: 'h23', ...(today ? {} : { dateStyle: 'medium' }) });
}

/** Capitalizes the first letter. */
export function sentence(text) {
  return text[0].toUpperCase() + text.slice(1);
}
