import { element, show } from './dom.js';
import { URGENCY, count, moment, past } from './words.js';

const LABELS = [['since', 'Since'], ['why', 'Why'], ['doing', 'Now'], ['todo', 'To do']];

/** Draws the findings of 'ashlar explain'. */
export function showProblems(explain) {
  const more = explain.more ? [element('p.quiet', {}, `${count(explain.more, 'more volume')} in the list below`)] : [];
  show(document.getElementById('troubles'), ...dated(explain).explanations.map(trouble), ...more);
}

function trouble(explanation) {
  return element('article', {},
    ...explanation.findings.map((finding) => element('div.finding', {},
      element(`p.urgency.${finding.urgency.toLowerCase().replace('_', '-')}`, {}, URGENCY[finding.urgency]),
      element('div', {},
        element('h3', {}, finding.what),
        element('dl', {}, ...LABELS.filter(([key]) => finding[key]).flatMap(([key, label]) =>
          [element('dt', {}, label), element('dd', {}, finding[key])])),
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
