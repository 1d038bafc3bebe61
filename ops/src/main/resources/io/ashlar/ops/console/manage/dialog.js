/** The form of an action, and the sending of its requests. */

import { element } from '../dom.js';
import { sentence } from '../words.js';
import { announce, follow } from './activity.js';
import { invalidate, send } from './api.js';

const dialog = document.querySelector('dialog');

/** Formats words for a shell. Arrays are flattened, and false or empty values omitted. */
export function commandLine(...words) {
  return words.flat(Infinity).filter(Boolean).map(String)
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
}

function control({ name, label, type = 'text', value, options, optional, ...attributes }) {
  let input;
  if (options) input = element('select', { name }, options.map((option) => element('option', {}, option)));
  else if (type === 'textarea') input = element('textarea', { name, rows: 4, spellcheck: 'false' }, value);
  else input = element('input', { name, type, value, required: !optional && type !== 'checkbox', autocomplete: 'off', ...attributes });
  return element('label', {}, element('span', {}, label, optional && element('span.quiet', {}, ' (optional)')), input);
}

/**
 * Opens the form of an action.
 *
 * @param {object} action its `label` and `title`; the `role` that it needs; a `note` on its effect;
 *     if it destroys something, the text to `confirm` with; its `fields`; `steps`, which turns their
 *     values into requests as { method, target, body, headers, command };
 *     an async `check` of the values, which may throw; the `outcome` to announce if the work
 *     continues without a job; and the address to `go` to
 */
export function openDialog({ label, title, note, confirm, fields = [], check, steps, outcome = 'done', go }) {
  const command = element('pre');
  const error = element('p.stopped', { role: 'alert' });
  const waiting = element('p', { role: 'status' });
  const submit = element(confirm ? 'button.danger' : 'button', { type: 'submit' }, label);
  const form = element('form', {},
    element('h2', { id: 'dialog-title' }, title),
    note && element(confirm ? 'p.stopped' : 'p', {}, note),
    fields.map(control),
    confirm && control({ name: 'confirm', label: ['Type ', element('strong', {}, confirm), ' to confirm'] }),
    element('div', {}, element('span.quiet', {}, 'The same on the command line'), command),
    waiting,
    error,
    element('div.buttons', {}, element('button', { type: 'button', onclick: () => dialog.close() }, 'Close'), submit));
  const values = () => Object.fromEntries([...new FormData(form)].map(([name, value]) => [name, value.trim()]));
  const attempts = { keys: new Map(), done: new Set(), jobs: new Set(), hasJobs: false };
  let sending = false;

  form.oninput = () => {
    command.textContent = steps(values()).map((step) => commandLine('ashlar', step.command)).join('\n');
    submit.disabled = sending || values().confirm !== confirm;
  };
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (submit.disabled) return;
    const given = values();
    const isOpen = () => dialog.open && form.isConnected;
    sending = true;
    error.textContent = '';
    form.oninput();
    const isRepeated = attempts.keys.has(JSON.stringify(steps(given)[0]));
    const refusal = !isRepeated && await check?.(given).catch(({ message }) => `${sentence(message)}.`);
    const failure = refusal || await run(steps(given), attempts, isOpen, (text) => { waiting.textContent = text; });
    if (!failure && !attempts.hasJobs) announce(`${title}: ${outcome}`);
    sending = false;
    waiting.textContent = '';
    form.oninput();
    if (!isOpen()) {
      if (failure) announce(`${title}: ${failure}`, true);
    } else if (failure) {
      error.textContent = failure;
      submit.focus();
    } else {
      dialog.close();
      if (go) location.hash = go(given);
    }
    invalidate();
  };
  form.oninput();
  dialog.replaceChildren(form);
  dialog.showModal();
}

/**
 * Sends the requests in order, and returns the text of the first failure. A repetition skips those
 * that are done or whose `item` is, and sends the others with the same idempotency key. A token may
 * run only a few jobs at once, so a conflict is retried whenever one of this form's jobs has ended.
 */
async function run(steps, attempts, isWanted, showWait) {
  const { keys, done, jobs } = attempts;
  for (const [i, step] of steps.entries()) {
    const id = JSON.stringify(step);
    const progress = i ? ` ${i} of ${steps.length} ${attempts.hasJobs ? 'were started' : 'are done'}.` : '';
    if (!keys.has(id)) keys.set(id, crypto.getRandomValues(new Uint32Array(4)).join('-'));
    while (!done.has(step.item ?? id)) {
      if (!isWanted()) return `Stopped.${progress}`;
      const running = [...jobs];
      try {
        const { status, json } = await send(step.method ?? 'POST', step.target, step.body, { 'Idempotency-Key': keys.get(id), ...step.headers });
        done.add(step.item ?? id);
        if (status === 202) track(attempts, json);
      } catch (failure) {
        if (failure.status !== 409 || !running.length) return `${sentence(failure.message)}.${uncertainty(failure)}${progress}`;
        showWait(`${progress} Keep this form open: the next is tried again when one of them ends.`);
        await Promise.race(running);
      }
    }
  }
  return undefined;
}

function track(attempts, job) {
  const ended = follow(job).then(() => attempts.jobs.delete(ended));
  attempts.jobs.add(ended);
  attempts.hasJobs = true;
}

function uncertainty({ status }) {
  return status < 500 || status === 507 ? '' : ' It may have taken effect; sending it again from this form is safe.';
}
