/** The form of an action, and the sending of its requests. */

import { element } from '../dom.js';
import { sentence } from '../words.js';
import { announce, follow } from './activity.js';
import { invalidate, loadToken, send } from './api.js';
import { replaceToken, secret } from './session.js';

const dialog = document.querySelector('dialog');

/** Formats words for a shell. Arrays are flattened, and false or empty values omitted. */
export function commandLine(...words) {
  return words.flat(Infinity).filter(Boolean).map(String)
    .map((word) => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
}

function control({ name, label, type = 'text', value, options, optional, ...attributes }) {
  const common = { name, 'aria-describedby': `error-${name}` };
  let input;
  if (options) input = element('select', common, options.map((option) => element('option', {}, option)));
  else if (type === 'textarea') input = element('textarea', { ...common, rows: 4, spellcheck: 'false' }, value);
  else input = element('input', { ...common, type, value, required: !optional && type !== 'checkbox', autocomplete: 'off', ...attributes });
  return element('div', {},
    element('label', {}, element('span', {}, label, optional && element('span.quiet', {}, ' (optional)')), input),
    element('div.stopped', { id: `error-${name}`, role: 'alert' }));
}

/** Returns the field whose value or name a refusal quotes. */
function fieldOf(form, text) {
  return [...form.querySelectorAll('input[type=text]:not([name=confirm]), input[type=number]')]
    .find(({ name, value }) => text.includes(`'${name}'`) || (value && text.includes(`'${value.trim()}'`)));
}

/** An open form keeps what was typed when the sign-in expires, and asks for another token. */
addEventListener('expired', () => {
  if (dialog.querySelector('[name=token]')) return;
  document.querySelector('main').hidden = true;
  dialog.querySelector('form > .buttons').before(control({ name: 'token', type: 'password', label: 'Your sign-in has expired. To go on, enter a valid token' }));
});
dialog.addEventListener('close', () => { document.querySelector('main').hidden = false; });

/**
 * Opens the form of an action.
 *
 * @param {object} action its `label` and `title`; the `role` that it needs; a `note` on its effect;
 *     if it destroys something, the text to `confirm` with; its `fields`; `steps`, which turns their
 *     values into independent requests as { method, target, body, headers, command, item, once, reload };
 *     an async `check` of the values, which may throw; and the address to `go` to. A request's `item`
 *     names it in a batch. One with an id in `once` is not repeated with other values. Its `reload` reads its object again, and tells what has changed
 */
export function openDialog({ label, title, note, confirm, fields = [], check, steps, go }) {
  const command = element('pre');
  const error = element('div', { role: 'alert' });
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
  const attempts = { keys: new Map(), uncertain: new Set(), done: new Map(), jobs: new Set(), hasJobs: false };
  let sending = false;

  function show(results) {
    const field = results.length === 1 && fieldOf(form, results[0].text);
    if (field) {
      form.querySelector(`#error-${field.name}`).textContent = results[0].text;
      field.setAttribute('aria-invalid', 'true');
    } else {
      error.replaceChildren(...results.map(({ text, failed }) => element(failed ? 'p.stopped' : 'p', {}, text)));
    }
    (field || submit).focus();
  }

  form.oninput = () => {
    command.textContent = steps(values()).map((step) => commandLine('ashlar', step.command)).join('\n');
    submit.disabled = sending || values().confirm !== confirm;
  };
  form.onsubmit = async (event) => {
    event.preventDefault();
    if (submit.disabled) return;
    const { token, ...given } = values();
    const isOpen = () => dialog.open && form.isConnected;
    sending = true;
    form.querySelectorAll('[role=alert]').forEach((node) => node.replaceChildren());
    form.querySelectorAll('[aria-invalid]').forEach((node) => node.removeAttribute('aria-invalid'));
    form.oninput();
    const isNewToken = token && token !== secret;
    if (isNewToken) {
      replaceToken(token);
      await loadToken().catch(() => {}); // the request then fails with the reason
    }
    const isRepeated = attempts.keys.has(JSON.stringify(steps(given)[0]));
    const refusal = isNewToken && attempts.uncertain.size ? forgetUncertain(attempts) : !isRepeated && await check?.(given).catch(({ message }) => [{ text: `${sentence(message)}.`, failed: true }]);
    const results = refusal || await run(steps(given), attempts, isOpen, (text) => { waiting.textContent = text; });
    const failures = results.filter(({ failed }) => failed);
    const warnings = results.map(({ warning }) => warning).filter(Boolean);
    if (!failures.length && !attempts.hasJobs) announce([`${title}: done`, ...warnings].join('; '), warnings.length > 0);
    sending = false;
    waiting.textContent = '';
    form.oninput();
    if (!isOpen()) {
      if (failures.length) announce(`${title}: ${results.map(({ text }) => text).join(' ')}`, true);
    } else if (failures.length) {
      show(results);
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

/** An idempotency key belongs to its token. */
function forgetUncertain({ uncertain }) {
  uncertain.clear();
  return [{ text: 'An attempt with the earlier token may have taken effect, and sending the form again would repeat it.', failed: true }];
}

/** Sends the requests in order, and returns each one's result. A repetition skips those that are done. */
async function run(steps, attempts, isWanted, showWait) {
  const results = [];
  for (const step of steps) {
    const started = results.filter(({ failed }) => !failed).length;
    const wait = () => showWait(`${started} of ${steps.length} were started. Keep this form open: the next is tried again when one of them ends.`);
    const id = step.once ?? JSON.stringify(step);
    const result = attempts.done.get(id) ?? await attempt(step, attempts, isWanted, wait);
    if (!result.failed) attempts.done.set(id, result);
    results.push(steps.length > 1 ? { ...result, text: `${step.item}: ${result.text}` } : result);
  }
  return results;
}

/**
 * Sends a request, with the same idempotency key until its result is certain. A token may run only a
 * few jobs at once, so a conflict is retried whenever one of this form's jobs has ended.
 */
async function attempt(step, attempts, isWanted, showWait) {
  const { keys, uncertain, jobs } = attempts;
  const id = JSON.stringify(step);
  if (!keys.has(id)) keys.set(id, crypto.getRandomValues(new Uint32Array(4)).join('-'));
  while (isWanted()) {
    const running = [...jobs];
    try {
      const { status, json } = await send(step.method ?? 'POST', step.target, step.body, { 'Idempotency-Key': keys.get(id), ...step.headers });
      if (status === 202) track(attempts, json);
      return { text: status === 202 ? 'Started.' : 'Done.', warning: json.warning };
    } catch (failure) {
      if (failure.status === 409 && running.length) {
        showWait();
        await Promise.race(running);
        continue;
      }
      const isCertain = failure.status < 500 || failure.status === 507;
      if (!isCertain) uncertain.add(id);
      if (!uncertain.has(id)) keys.delete(id);
      const changes = [404, 412].includes(failure.status) && await step.reload?.().catch(() => {});
      const text = changes || `${sentence(failure.message)}.${isCertain ? '' : ' It may have taken effect; sending it again from this form is safe.'}`;
      return { text, failed: true };
    }
  }
  return { text: 'Not sent.', failed: true };
}

function track(attempts, job) {
  const ended = follow(job).then(() => attempts.jobs.delete(ended));
  attempts.jobs.add(ended);
  attempts.hasJobs = true;
}
