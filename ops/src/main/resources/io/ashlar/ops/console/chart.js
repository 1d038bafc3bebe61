/** Draws line charts as inline SVG. */
import { element, graphic } from './dom.js';
import { moment } from './words.js';

const HEIGHT = 120;
const MARGIN = { left: 66, right: 2, top: 8, bottom: 20 };
/** Samples that are further apart are not connected. */
const GAP_MILLIS = 5000;
/** The time axis shows the shortest of these that covers all samples. */
const SPANS = [60_000, 120_000, 240_000, 600_000];
export const LONGEST_MILLIS = SPANS.at(-1);

/** The lowest round value of at least `value`. Half of it is also round. */
function ceiling(value, binary) {
  if (binary) return 2 ** Math.ceil(Math.log2(value));
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 4, 6, 8, 10].find((factor) => factor * power >= value);
}

/** Splits samples into runs of [time, value] without a missing value or a long pause. */
export function runs(samples, key) {
  const all = [];
  let last = -Infinity;
  for (const { at, rate } of samples) {
    const value = rate?.[key];
    if (value === undefined) {
      last = -Infinity;
    } else {
      if (at - last > GAP_MILLIS) all.push([]);
      all.at(-1).push([at, value]);
      last = at;
    }
  }
  return all;
}

function before(millis) {
  if (!millis) return 'now';
  return millis < 60_000 ? `−${millis / 1000} s` : `−${millis / 60_000} min`;
}

/**
 * Creates a chart. Its caption has the latest values, or those under the pointer.
 *
 * @param {object} kind the title, the series as [key, label], a function that formats a value with
 *     its unit, the smallest end of the value axis, and whether that axis counts in powers of two
 */
export function chart({ title, series, format, least, binary }) {
  const values = series.map(() => element('span'));
  const when = element('span.quiet');
  const svg = graphic('svg', { height: HEIGHT, role: 'img', 'aria-label': `${title} over time` });
  const node = element('figure', {},
    element('figcaption', {},
      element('h3', {}, title, ' ', when),
      element('p', {}, ...series.map(([, label], i) =>
        element('span.legend', {}, element(`i.series-${i}`), element('span.quiet', {}, `${label} `), values[i])))),
    svg);
  let samples = [];
  let pointer;

  function draw() {
    const now = Date.now();
    const right = svg.clientWidth - MARGIN.right;
    if (right <= MARGIN.left) return;
    const bottom = HEIGHT - MARGIN.bottom;
    const span = SPANS.find((millis) => millis >= now - (samples[0]?.at ?? now)) ?? LONGEST_MILLIS;
    const visible = samples.filter(({ at }) => at >= now - span);
    const lines = series.map(([key]) => runs(visible, key));
    const top = ceiling(Math.max(least, ...lines.flat(2).map(([, value]) => value)), binary);
    const x = (at) => right - ((now - at) / span) * (right - MARGIN.left);
    const y = (value) => bottom - (value / top) * (bottom - MARGIN.top);
    // 'h0' makes a single sample visible as a dot.
    const path = (run) => `M${run.map(([at, value]) => `${x(at).toFixed(1)} ${y(value).toFixed(1)}`).join('L')}h0`;

    const wanted = pointer === undefined ? now : now - (span * (right - Math.max(pointer, MARGIN.left))) / (right - MARGIN.left);
    const chosen = visible.findLast(({ at }) => at <= wanted && wanted - at <= GAP_MILLIS);
    const marked = pointer !== undefined && chosen;
    when.textContent = marked ? moment(chosen.at) : '';
    series.forEach(([key], i) => {
      const value = chosen?.rate?.[key];
      values[i].textContent = value === undefined ? '–' : format(value);
    });

    svg.replaceChildren(
      ...[0, top / 2, top].flatMap((value) => [
        graphic('path', { class: 'grid', d: `M${MARGIN.left} ${Math.round(y(value)) + 0.5}H${right}` }),
        graphic('text', { x: MARGIN.left - 6, y: y(value) + 4, 'text-anchor': 'end' }, value ? format(value) : '0')]),
      ...[[span, 'start'], [span / 2, 'middle'], [0, 'end']].map(([millis, anchor]) =>
        graphic('text', { x: x(now - millis), y: HEIGHT - 4, 'text-anchor': anchor }, before(millis))),
      ...(marked ? [graphic('path', { class: 'marker', d: `M${x(chosen.at)} ${MARGIN.top}V${bottom}` })] : []),
      ...lines.map((line, i) => graphic('path', { class: `line series-${i}`, d: line.map(path).join('') })),
    );
  }

  svg.addEventListener('pointermove', (event) => {
    pointer = event.clientX - svg.getBoundingClientRect().left;
    draw();
  });
  svg.addEventListener('pointerleave', () => {
    pointer = undefined;
    draw();
  });
  new ResizeObserver(draw).observe(svg);

  return {
    node,
    /** @param {Array} all samples as { at, rate }, oldest first; an undefined rate is unknown */
    show(all) {
      samples = all;
      draw();
    },
  };
}
