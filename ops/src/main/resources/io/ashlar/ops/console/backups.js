import { element, show, table } from './dom.js';
import { count, duration, moment, sentence } from './words.js';

/** Draws the backup schedules. The server sends those that fail first. */
export function showBackups({ first: { schedules, runners }, volumeCounts, total, failing }) {
  const shown = total > schedules.length ? `${schedules.length} of ` : '';
  show(document.getElementById('backups-note'), ...(total ? [
    `${shown}${count(total, 'schedule')}, `,
    ...(failing ? [element('span.at-risk', {}, `${failing.toLocaleString('en')} failing or overdue`), ', '] : []),
    runners.length ? count(runners.length, 'runner') : element('span.at-risk', {}, 'no runner is alive'),
  ] : ['None scheduled']));
  const columns = [['Volumes'], ['Store', '.wide'], ['Every'], ['Last good'], ['Next', '.wide'], ['State']];
  show(document.getElementById('backups'),
    ...(total ? [table(columns, schedules.flatMap((schedule) => rows(schedule, volumeCounts[schedule.id])))] : []));
}

function rows(schedule, volumeCount) {
  const { volumes, store, period, ageSeconds, next, state, runner, overdue, failures, failure } = schedule;
  const unnamed = volumeCount - volumes.length;
  const row = element('tr', {},
    element('th.long', { scope: 'row' }, volumes.join(', '), element('span.quiet', {}, unnamed ? ` and ${unnamed} more` : '')),
    element('td.long.wide', {}, store),
    element('td', {}, period),
    element(overdue ? 'td.at-risk' : 'td', {}, ageSeconds === null ? 'never' : `${duration(ageSeconds)} ago`),
    element('td.wide', {}, moment(Date.parse(next))),
    element(overdue || failure ? 'td.at-risk' : 'td.quiet', {}, state, runner ? ` on ${runner}` : '', overdue ? ', overdue' : ''));
  if (!failure) return [row];
  const text = failures ? `${count(failures, 'failed run')}: ${failure}` : sentence(failure);
  return [row, element('tr.failure', {}, element('td.long', { colspan: 6 }, text))];
}
