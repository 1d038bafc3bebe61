/** Keeps the recent I/O rates in the page. */

/** The number of busiest volumes whose rates each sample keeps. A server reports as many. */
const KEPT = 100;
const IDLE = total([]);

/** The time axis shows the shortest of these that covers all samples. */
const SPANS = [60_000, 120_000, 240_000, 600_000];
const GAP_MILLIS = 5000;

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
  while (samples[0].at < at - SPANS.at(-1)) samples.shift();
}

/** The latest rates of a volume, if it has any I/O or a resync. */
export const ratesOf = (name) => latest.get(name);

/** Returns what a chart shows of the named volume, or without a name of all. */
export function recent(name) {
  const until = Date.now();
  const span = SPANS.find((millis) => millis >= until - (samples[0]?.at ?? until)) ?? SPANS.at(-1);
  const points = samples.map(({ at, all, volumes, complete }) => ({ at, ...(name ? volumes.get(name) ?? (complete && IDLE) : all) }));
  return { points, from: until - span, until, gap: GAP_MILLIS };
}
