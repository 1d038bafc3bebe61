/** Shows the results of this tab's actions, and the progress of their jobs. */

import { element } from '../dom.js';
import { sentence } from '../words.js';
import { get, invalidate, may, send } from './api.js';
import { patch } from './patch.js';

const POLL_MILLIS = 1000;
const SHOWN_MILLIS = 6000;

/** The kinds of jobs that overwrite a volume. */
const REWRITES = ['revertVolume', 'restoreBackup', 'finishRewrite', 'undoRewrite'];

/** The content of each line, by job id or text. */
const lines = new Map();

function set(id, content) {
  if (content) lines.set(id, content);
  else lines.delete(id);
  patch(document.getElementById('activity'), [...lines.values()].map((line) => element('div', {}, line())));
}

function end(id, content, stays) {
  set(id, () => [content(), element('button', { type: 'button', onclick: () => set(id) }, 'Dismiss')]);
  if (!stays) setTimeout(() => set(id), SHOWN_MILLIS);
}

/** Shows a result. A failure or a warning stays until it is dismissed. */
export function announce(text, isFailure) {
  end(text, () => element(isFailure ? 'p.stopped' : 'p', {}, text), isFailure);
}

export function jobName({ kind }) {
  return sentence(kind.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`));
}

export function jobState({ state, phase, progress, cancelled, error, result, waitsFor, waitsOnly }) {
  if (state === 'running') {
    return [phase ?? state, progress > 0 && `, ${Math.floor(100 * progress)} %`, waitsFor && element('span.at-risk', {}, `; ${waitsFor}`),
      element('progress', { value: progress || undefined, 'aria-label': 'Progress' })];
  }
  if (waitsOnly && (cancelled || state === 'interrupted')) return element('span.at-risk', {}, 'not followed to its end; work that has begun continues');
  const details = [error?.detail, result?.keptSnapshot && `the previous content is in ${result.keptSnapshot}`, ...result?.warnings ?? []];
  return element(state === 'succeeded' ? 'span' : 'span.stopped', {}, [cancelled ? 'cancelled' : state, ...details].filter(Boolean).join('; '));
}

/** A cancellation does not stop the work that a job only waits for, and the button says so. */
export function cancelButton({ id, kind, state, volume, waitsOnly }) {
  const question = `Cancel this job? If it has begun to change ${volume}, that volume may refuse clients until you finish or undo the change.`;
  const onclick = () => {
    if (!waitsOnly && REWRITES.includes(kind) && !confirm(question)) return;
    send('POST', `jobs/${id}/cancel`).then(invalidate, (failure) => announce(sentence(failure.message), true));
  };
  return state === 'running' && may(volume ? 'volumes' : 'operator') && element('button', { type: 'button', 'data-key': id, onclick },
    waitsOnly ? 'Stop waiting' : 'Cancel');
}

/** Shows a job, and resolves when it has ended. */
export async function follow(started) {
  let job = started;
  const name = job.volume ?? job.subject?.server;
  const text = () => element('p', {}, jobName(job), name && ` (${name})`, ': ', jobState(job));
  while (job.state === 'running') {
    set(job.id, () => [text(), cancelButton(job)]);
    await new Promise((resolve) => setTimeout(resolve, POLL_MILLIS));
    job = await get(`jobs/${job.id}`).catch(({ status }) => ({ ...job, ...(status === 404 ? { state: 'no longer known' } : { phase: 'no answer' }) }));
  }
  end(job.id, text, job.state !== 'succeeded' || job.result?.warnings?.length);
  invalidate();
}
