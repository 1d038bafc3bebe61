import { element, show } from './dom.js';
import { HEALTH, bytes, count, past, sentence } from './words.js';

/** The number of rows drawn at once. The filter and the 'Show more' button reveal the rest. */
const STEP = 200;

const ORDER = Object.keys(HEALTH);
const filter = document.getElementById('filter');
const more = document.getElementById('more');
const rows = document.querySelector('#volumes tbody');

let volumes = [];
let rates = new Map();
let shown = STEP;
/** Details of the volume that is open. */
let open = { name: named(), detail: undefined };

/** The volume named in the URL fragment, as in #volume/db. */
function named() {
  const [kind, name = ''] = location.hash.slice(1).split('/');
  return kind === 'volume' ? decodeURIComponent(name) : '';
}

/** Shows a new list of volumes, the least healthy first. */
export function showVolumes(all) {
  volumes = all.toSorted((a, b) => ORDER.indexOf(a.health) - ORDER.indexOf(b.health));
  draw();
}

/** Updates the I/O and resync figures in place, so that the rows do not move. */
export function showRates(top) {
  rates = new Map(top.volumes.map((rate) => [rate.volume, rate]));
  for (const name of rows.querySelectorAll('button.name')) {
    const cells = name.closest('tr').querySelectorAll('.rate');
    rateTexts(name.dataset.volume).forEach((text, i) => {
      if (cells[i].textContent !== text) cells[i].textContent = text;
    });
  }
}

/** The texts for remaining resync bytes, read rate, write rate and mean latency. */
function rateTexts(name) {
  const rate = rates.get(name);
  if (!rate) return ['', '', '', ''];
  const busy = rate.reads + rate.writes > 0;
  return [
    rate.copyLeftBytes ? `, ${bytes(rate.copyLeftBytes)} to copy` : '',
    busy ? bytes(rate.readBytes) : '',
    busy ? bytes(rate.writtenBytes) : '',
    busy ? `${rate.waitMillis.toFixed(1)} ms` : '',
  ];
}

/** The name of the volume that is open, or ''. */
export function opened() {
  return open.name;
}

/** Shows a volume's details. A late response for another volume is ignored. */
export function showDetail(name, detail) {
  if (name !== open.name) return;
  open.detail = detail;
  draw();
}

function draw() {
  const words = filter.value.toLowerCase().split(/\s+/).filter(Boolean);
  const found = volumes.filter((volume) => words.every((word) => text(volume).includes(word)));
  document.getElementById('count').textContent = words.length
    ? `${found.length.toLocaleString('en')} of ${count(volumes.length, 'volume')}`
    : count(volumes.length, 'volume');
  show(rows, ...found.slice(0, shown).flatMap(row));
  more.hidden = found.length <= shown;
  more.textContent = `Show more (${(found.length - shown).toLocaleString('en')} hidden)`;
}

function text(volume) {
  return `${volume.name} ${HEALTH[volume.health]?.word} ${volume.health} ${volume.coordinator ?? ''}`.toLowerCase();
}

function row(volume) {
  const health = HEALTH[volume.health] ?? HEALTH.unknown;
  const isOpen = volume.name === open.name;
  const id = `volume-${volume.id}`;
  const name = element('button.name', { id, type: 'button', 'aria-expanded': String(isOpen) }, volume.name);
  name.dataset.volume = volume.name;
  const [copying, read, written, wait] = rateTexts(volume.name);
  const closed = element('tr', {},
    element('th', { scope: 'row' }, name),
    element('td', {}, copies(volume)),
    element('td', {},
      element(`span.${health.urgency}`, {}, health.word),
      element('span.rate.quiet', {}, copying)),
    element('td.number.wide.rate', {}, read),
    element('td.number.wide.rate', {}, written),
    element('td.number.wide.rate', {}, wait),
    element('td.number', {}, bytes(volume.size)),
    element('td.wide', {}, volume.coordinator ?? element('span.quiet', {}, 'idle')),
  );
  return isOpen ? [closed, element('tr.detail', {}, element('td', { colspan: 8 }, ...detail()))] : [closed];
}

/** Draws a block for each configured mirror, filled if the mirror is in sync and reachable. */
function copies({ mirrors, mirrorsReachable }) {
  const usable = mirrorsReachable ?? 0;
  const blocks = Array.from({ length: mirrors }, (_, i) => element(i < usable ? 'i' : 'i.missing'));
  return element('span.copies', {}, element('span', { 'aria-hidden': 'true' }, ...blocks), `${usable} of ${mirrors}`);
}

function detail() {
  if (!open.detail) return [element('p.quiet', {}, 'Loading')];
  const { volume, explanation } = open.detail;
  const findings = explanation.findings.map((finding) => element('p', {}, `${sentence(finding.what)}. ${finding.doing} ${finding.todo}`));
  const mirrors = volume.mirrors.slice(0, STEP).map((mirror) => element('tr', {},
    element('th', { scope: 'row' }, mirror.server),
    element('td', {}, String(volume.extents.findIndex((extent) => extent.id === mirror.extent) + 1)),
    mirrorState(mirror),
  ));
  return [
    ...findings,
    element('p', {}, explanation.outlook),
    element('p', {}, backups(volume)),
    element('table', {},
      element('thead', {}, element('tr', {}, ...['Mirror on', 'Extent', 'State'].map((title) => element('th', { scope: 'col' }, title)))),
      element('tbody', {}, ...mirrors)),
    element('p', {}, 'Attach at ', ...volume.uris.flatMap((uri, i) => [i ? ' or ' : '', element('code', {}, uri)])),
    ...volume.nvme.slice(0, STEP).map(({ name, host, addresses }) => element('p', {},
      `${name} is published to the NVMe host `, element('code', {}, host), ` at ${addresses.join(', ')}.`)),
  ];
}

function backups({ lastBackup, backupSchedules }) {
  const last = lastBackup
    ? `Last good backup: ${past(Date.now() - 1000 * lastBackup.ageSeconds)} ago, in ${lastBackup.store}.`
    : 'No backup is recorded.';
  return [last, ...backupSchedules.map(({ period, store }) => `Scheduled every ${period} to ${store}.`)].join(' ');
}

function mirrorState(mirror) {
  if (mirror.serverState !== 'alive') return element('td.degraded', {}, 'unreachable');
  return mirror.inSync ? element('td.healthy', {}, 'in sync') : element('td.notice', {}, 'not in sync');
}

filter.addEventListener('input', () => {
  shown = STEP;
  draw();
});

more.addEventListener('click', () => {
  shown += STEP;
  draw();
});

rows.addEventListener('click', (event) => {
  const name = event.target.closest('button.name')?.dataset.volume;
  if (name === undefined) return;
  open = { name: name === open.name ? '' : name, detail: undefined };
  history.replaceState(null, '', open.name ? `#volume/${encodeURIComponent(open.name)}` : '#');
  draw();
  document.dispatchEvent(new Event('opened'));
});

document.addEventListener('keydown', (event) => {
  if (event.key === '/' && document.activeElement !== filter && !event.ctrlKey && !event.metaKey) {
    event.preventDefault();
    filter.focus();
  }
});
