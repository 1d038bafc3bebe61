import { element } from './dom.js';
import { URGENCY, count, moment, past } from './words.js';

const LABELS = [['since', 'Since'], ['why', 'Why'], ['doing', 'Now'], ['todo', 'To do']];

/** Creates an article for each explanation. `extra` returns further nodes for a finding. */
export function problems(explain, extra) {
  return dated(explain).explanations.map((explanation) => trouble(explanation, extra));
}

function trouble(explanation, extra) {
  return element('article', {},
    ...explanation.findings.map((finding) => element('div.finding', {},
      element(`p.urgency.${finding.urgency.toLowerCase().replace('_', '-')}`, {}, URGENCY[finding.urgency]),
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

/** Returns the headline for the state of the cluster. */
export function summarize({ status, explain, unhealthy: { unavailable: waiting, degraded }, outages: { volumesUnwritable }, servers: { servers } }) {
  const gone = servers.filter((server) => server.state !== 'alive').length;
  const parts = [];
  if (waiting) parts.push(`${count(waiting, 'volume')} unavailable`);
  if (degraded) parts.push(waiting ? `${degraded.toLocaleString('en')} degraded` : `${count(degraded, 'volume')} degraded`);
  if (volumesUnwritable) parts.push(`${count(volumesUnwritable, 'volume')} not writable`);
  if (gone) parts.push(`${count(gone, 'server')} down`);
  const full = status.problems.filter(({ kind }) => kind === 'device-full').length;
  if (full) parts.push(`${count(full, 'device')} full`);
  return parts.join(', ') || (explain.explanations.length ? 'All volumes have full redundancy' : 'The cluster is healthy');
}
