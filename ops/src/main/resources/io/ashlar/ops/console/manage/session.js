/** Signs in and out. Only the tab's session storage has the token, so no other site can use it. */

import { request } from '../http.js';
import { sentence } from '../words.js';

const TOKEN = 'ashlar.token';
const REASON = 'ashlar.reason';
const LINK = /^#sign-in\/([\w-]+)$/;

/** Whether 'ashlar console' serves the page. It takes no token, changes nothing, and has only some routes of the API. */
export const anonymous = 'anonymous' in document.documentElement.dataset;

const form = document.getElementById('sign-in');
const field = document.getElementById('token');
const refusal = document.getElementById('refusal');

/** Some browsers deny access to the storage. */
const storage = (() => {
  try {
    return anonymous ? undefined : sessionStorage;
  } catch {
    return undefined;
  }
})();

const code = LINK.exec(location.hash)?.[1];
if (code && storage) {
  history.replaceState(null, '', location.pathname);
  await request('sign-in', { method: 'POST', headers: { 'Ashlar-Sign-In': code } })
    .then(async (answer) => storage.setItem(TOKEN, await answer.text()))
    .catch((failure) => storage.setItem(REASON, sentence(failure.message)));
}

export let secret = storage?.getItem(TOKEN);

/** Continues with another token, without a reload. */
export function replaceToken(typed) {
  secret = typed;
  storage.setItem(TOKEN, typed);
}

/** Hides the cluster's data. The reload then discards it. */
export function signOut(why) {
  document.getElementById('cluster').hidden = true;
  storage.removeItem(TOKEN);
  storage.setItem(REASON, why);
  if (document.getElementById('identity').textContent) history.replaceState(null, '', location.pathname);
  location.reload();
}

document.getElementById('sign-out').hidden = anonymous;
if (!secret && !anonymous) {
  document.title = 'Sign in · Ashlar';
  refusal.textContent = storage?.getItem(REASON) ?? '';
  storage?.removeItem(REASON);
  form.hidden = false;
  field.focus();
}

form.addEventListener('submit', (event) => {
  event.preventDefault();
  const typed = field.value.trim();
  if (!storage) {
    refusal.textContent = 'Allow this site to use session storage.';
  } else if (!/^[!-~]+$/.test(typed)) {
    refusal.textContent = 'A token consists of ASCII characters, without spaces.';
  } else {
    storage.setItem(TOKEN, typed);
    field.value = '';
    location.reload();
  }
});

document.getElementById('sign-out').addEventListener('click', () => signOut(''));
addEventListener('hashchange', () => LINK.test(location.hash) && location.reload());

// The Back button can restore a page from before a sign-out.
addEventListener('pageshow', (event) => {
  if (event.persisted && storage?.getItem(TOKEN) !== secret) {
    document.body.replaceChildren();
    location.reload();
  }
});
