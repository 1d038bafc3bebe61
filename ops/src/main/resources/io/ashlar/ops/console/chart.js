/** Draws line charts with Chart.js. */
import { element } from './dom.js';
import './lib/chart.js';
import { moment } from './words.js';

const COLOURS = ['--first', '--second'];

const colour = (name) => getComputedStyle(document.documentElement).getPropertyValue(name);

/** The lowest round value of at least `value`. Half of it is also round. */
function ceiling(value, binary) {
  if (binary) return 2 ** Math.ceil(Math.log2(value));
  const power = 10 ** Math.floor(Math.log10(value));
  return power * [1, 2, 4, 6, 8, 10].find((factor) => factor * power >= value);
}

function ago(millis) {
  const [unit, name] = millis >= 172_800_000 ? [86_400_000, 'days'] : millis >= 3_600_000 ? [3_600_000, 'h'] : millis >= 60_000 ? [60_000, 'min'] : [1000, 's'];
  return millis < 1 ? 'now' : `−${Number((millis / unit).toFixed(1))} ${name}`;
}

/** A point without neighbours has no line, and needs a dot. */
function dotIfAlone({ dataset: { data }, dataIndex: i }) {
  return [i - 1, i + 1].some((n) => typeof data[n]?.y === 'number') ? 0 : 1;
}

/** Puts ticks at both ends of an axis, and in its middle. */
function threeTicks(axis) {
  axis.ticks = [axis.min, (axis.min + axis.max) / 2, axis.max].map((value) => ({ value }));
}

/**
 * Creates a chart. Its caption has the latest values, and the pointer shows the others.
 *
 * @param {object} kind the title, the series as [key, label], a function that formats a value with
 *     its unit, the smallest end of the value axis, and whether that axis counts in powers of two
 */
export function chart({ title, series, format, least, binary }) {
  const values = series.map(() => element('span'));
  const canvas = element('canvas', { role: 'img' });
  const node = element('figure', {},
    element('figcaption', {},
      element('h3', {}, title),
      element('p', {}, ...series.map(([, label], i) =>
        element('span.legend', {}, element(`i.series-${i}`), element('span.quiet', {}, `${label} `), values[i])))),
    element('div.plot', {}, canvas));
  let drawn;

  function create() {
    const axis = (callback, grid) => ({
      type: 'linear',
      afterBuildTicks: threeTicks,
      border: { display: false },
      grid: { display: grid, color: () => colour('--line') },
      ticks: { callback, align: grid ? 'center' : 'inner', color: () => colour('--quiet'), font: { size: 11 } },
    });
    return new Chart(canvas, {
      type: 'line',
      data: {
        datasets: series.map(([, label], i) => ({
          label, data: [], borderWidth: 1.5, borderDash: i ? [2, 3] : [], borderColor: () => colour(COLOURS[i]), pointRadius: dotIfAlone,
        })),
      },
      options: {
        animation: false,
        maintainAspectRatio: false,
        interaction: { mode: 'index', intersect: false },
        plugins: {
          legend: { display: false },
          tooltip: { displayColors: false, callbacks: { title: ([item]) => item && moment(item.parsed.x), label: (item) => `${item.dataset.label} ${format(item.parsed.y)}` } },
        },
        scales: {
          x: axis(function label(at) { return ago(this.max - at); }, false),
          y: { ...axis((value) => (value ? format(value) : '0'), true), min: 0 },
        },
      },
    });
  }

  return {
    node,
    /** Draws the points, each with its time `at`, oldest first. Those that are more than `gap` apart are not connected. */
    show({ points, from, until, gap }) {
      drawn ??= create();
      const known = series.flatMap(([key]) => points.flatMap((point) => point[key] ?? []));
      series.forEach(([key], i) => {
        const latest = until - points.at(-1)?.at <= 2 * gap ? points.at(-1)[key] ?? null : null;
        values[i].textContent = latest === null ? '–' : format(latest);
        drawn.data.datasets[i].data = points.flatMap((point, n) =>
          [...(point.at - points[n - 1]?.at > gap ? [{ x: point.at - gap, y: null }] : []), { x: point.at, y: point[key] ?? null }]);
      });
      canvas.ariaLabel = `${title} since ${moment(from)}: ${known.length ? `at most ${format(Math.max(...known))}` : 'no samples'}`;
      Object.assign(drawn.options.scales.x, { min: from, max: until });
      drawn.options.scales.y.max = ceiling(Math.max(least, ...known), binary);
      drawn.update();
    },
  };
}
