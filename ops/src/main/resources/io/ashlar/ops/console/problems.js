import { element } from './dom.js';
import { URGENCY, count, moment, past } from './words.js';

const LABELS = [['since', 'Since'], ['why', 'Why'], ['doing', 'Now'], ['todo', 'To do']];

const urgencyClass = ({ urgency }) => urgency.toLowerCase().replace('_', '-');

/** Creates an article for each explanation. `extra` returns further nodes for a finding. */
export function problems(explain, extra) {
  return dated(explain).explanations.map((explanation) => trouble(explanation, extra));
}

function trouble(explanation, extra) {
  return element('article', {},
    ...explanation.findings.map((finding) => element('div.finding', {},
      element(`p.urgency.${urgencyClass(finding)}`, {}, URGENCY[finding.urgency]),
      element('div', {},
        element('h3', {}, finding.what),
        element('dl', {}, ...LABELS.filter(([key]) => finding[key]).flatMap(([key, label]) =>
          [element('dt', {}, label), element('dd', {}, finding[key])])),
        ...extra(finding),
      ))),
    ...(explanation.outlook ? [element('p.outlook', {}, explanation.outlook)] : []),
  );
}

/** Adds each finding's start time and age as text, which changes as time passes. */
function dated(explain) {
  const date = (finding) => (finding.sinceMillis
    ? { ...finding, since: `${moment(finding.sinceMillis)}, for ${past(finding.sinceMillis)}` }
    : finding);
  return {
    ...explain,
    explanations: explain.explanations.map((one) => ({ ...one, findings: one.findings.map(date) })),
  };
}

/** Returns the headline for the state of the cluster as `title`, and its colour as `urgency`. */
export function summarize(cluster) {
  const findings = cluster.explain.explanations.flatMap((explanation) => explanation.findings);
  const worst = Object.keys(URGENCY).map((name) => findings.find(({ urgency }) => urgency === name)).find(Boolean);
  const counted = counts(cluster);
  if (!worst || worst.urgency === 'HEALTHY') return { title: counted || 'The cluster is healthy' };
  const hidesOutage = worst.urgency === 'STOPPED' && !cluster.unhealthy.unavailable && !cluster.outages.volumesUnwritable;
  return { title: counted && !hidesOutage ? counted : worst.what, urgency: urgencyClass(worst) };
}

function counts({ status, unhealthy: { unavailable: waiting, degraded }, outages: { volumesUnwritable }, servers: { servers } }) {
  const gone = servers.filter((server) => server.state !== 'alive').length;
  const parts = [];
  if (waiting) parts.push(`${count(waiting, 'volume')} unavailable`);
  if (volumesUnwritable) parts.push(`${count(volumesUnwritable, 'volume')} not writable`);
  if (degraded) parts.push(parts.length ? `${degraded.toLocaleString('en')} degraded` : `${count(degraded, 'volume')} degraded`);
  if (gone) parts.push(`${count(gone, 'server')} down`);
  const full = status.problems.filter(({ kind }) => kind === 'device-full').length;
  if (full) parts.push(`${count(full, 'device')} full`);
  return parts.join(', ');
}
