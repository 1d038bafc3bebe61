/** The charts of the cluster, a server or a volume: live, or of a period that the address names. */

import { chart } from '../chart.js';
import { element } from '../dom.js';
import { recent } from '../rates.js';
import { bytes, latency, sentence, short } from '../words.js';
import { address, changed } from './address.js';
import { costly, token } from './api.js';
import { patch } from './patch.js';
import { quiet } from './widgets.js';

const charts = [
  { title: 'Requests', series: [['reads', 'Reads'], ['writes', 'Writes']], format: (value) => `${short(value)}/s`, least: 10 },
  { title: 'Throughput', series: [['readBytes', 'Read'], ['writtenBytes', 'Written']], format: (value) => `${bytes(value)}/s`, least: 1024, binary: true },
  { title: 'Latency', series: [['waitMillis', 'Mean']], format: latency, least: 0.2 },
  { title: 'Space', series: [['usedBytes', 'Used'], ['usableBytes', 'Usable']], format: bytes, least: 1024, binary: true },
].map(chart);
const periods = element('nav.buttons', { 'aria-label': 'Period of the charts' });
const remark = element('div');
const grid = element('div.charts', {}, charts.map(({ node }) => node));

export const chartNodes = [periods, grid, remark];

/** Starts to read what the charts need, and returns it for `showCharts`. See main.js for `later`. */
export function chartsOf({ volume, server }, later) {
  const offered = server ? ['day', 'month'] : token.prefix && !volume ? ['live'] : ['live', 'day', 'month'];
  const period = offered.find((name) => name === address().query.period) ?? offered[0];
  const history = period !== 'live' && later('history', costly(volume ? `volumes/${volume}/history` : 'history', { period, server }));
  return { offered, period, volume, history };
}

function forecast({ points, growthBytesPerDay: growth, full }) {
  if (!points.length) return 'There are no samples yet. The cluster records one every 5 minutes, unless it waits for an upgrade to be finalized.';
  if (typeof growth !== 'number') return 'There are too few recent samples of the space for a forecast.';
  if (growth <= 0) return 'The used space has not grown in this period.';
  const when = full ? `on ${new Date(full).toLocaleDateString([], { dateStyle: 'long' })}` : 'in more than ten years';
  return `The used space has grown by ${bytes(growth)} a day. At that rate, the space runs out ${when}.`;
}

export function showCharts({ offered, period, volume, history }) {
  patch(periods, offered.length > 1 && offered.map((name) =>
    element('a', { href: changed({ period: name }), 'aria-current': name === period && 'true' }, sentence(name))));
  let shown = !history && recent(volume);
  patch(remark, history && history((past) => {
    const points = past.points.map((point) => ({ ...point, at: Date.parse(point.time) }));
    shown = { points, from: Date.parse(past.from), until: Date.parse(past.until), gap: 1000 * past.intervalSeconds };
    return quiet(forecast(past));
  }));
  grid.hidden = !shown;
  grid.classList.toggle('past', Boolean(history));
  charts.at(-1).node.hidden = !history;
  if (shown) charts.forEach((one) => one.show(shown));
}
