/** Keeps the recent I/O rates in the page, and shows them in charts. */
import { LONGEST_MILLIS, chart } from './chart.js';
import { element } from './dom.js';
import { bytes, latency, short } from './words.js';

/** The number of busiest volumes whose rates each sample keeps. A server reports as many. */
const KEPT = 100;
const IDLE = total([]);

const KINDS = [
  { title: 'Requests', series: [['reads', 'Reads'], ['writes', 'Writes']], format: (value) => `${short(value)}/s`, least: 10 },
  { title: 'Throughput', series: [['readBytes', 'Read'], ['writtenBytes', 'Written']], format: (value) => `${bytes(value)}/s`, least: 1024, binary: true },
  { title: 'Latency', series: [['waitMillis', 'Mean']], format: latency, least: 0.2 },
];

const samples = [];
let latest = new Map();

/** Sums the rates of volumes. Without requests, the latency is undefined. */
function total(volumes) {
  const sum = (value) => volumes.reduce((all, volume) => all + value(volume), 0);
  const requests = sum((volume) => volume.reads + volume.writes);
  return {
    reads: sum((volume) => volume.reads),
    writes: sum((volume) => volume.writes),
    readBytes: sum((volume) => volume.readBytes),
    writtenBytes: sum((volume) => volume.writtenBytes),
    waitMillis: requests ? sum((volume) => volume.waitMillis * (volume.reads + volume.writes)) / requests : undefined,
  };
}

/** Adds a sample, and drops those that no chart shows any more. */
export function record({ volumes }) {
  const at = Date.now();
  latest = new Map(volumes.map((volume) => [volume.volume, volume]));
  samples.push({
    at,
    all: total(volumes),
    volumes: new Map(volumes.slice(0, KEPT).map((volume) => [volume.volume, total([volume])])),
    complete: volumes.length < KEPT,
  });
  while (samples[0].at < at - LONGEST_MILLIS) samples.shift();
}

/** The latest rates of a volume, if it has any I/O or a resync. */
export const ratesOf = (name) => latest.get(name);

/** Creates the three charts. `show` draws the named volume, or without a name the whole cluster. */
export function rateCharts() {
  const charts = KINDS.map(chart);
  return {
    node: element('div.charts', {}, ...charts.map(({ node }) => node)),
    show(name) {
      const rates = samples.map(({ at, all, volumes, complete }) =>
        ({ at, rate: name ? volumes.get(name) ?? (complete ? IDLE : undefined) : all }));
      charts.forEach((one) => one.show(rates));
    },
  };
}
