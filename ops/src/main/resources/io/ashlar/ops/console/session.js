/** Requests data, and handles the token that the management API asks for. */
import { sentence } from './words.js';

const TOKEN = 'ashlar.token';
const REASON = 'ashlar.reason';

const form = document.getElementById('sign-in');
const field = document.getElementById('token');
const refusal = document.getElementById('refusal');
const signOut = document.getElementById('sign-out');

/** Some browsers deny access to the storage. The page then still works without a token. */
const storage = (() => {
  try {
    return sessionStorage;
  } catch {
    return undefined;
  }
})();

const token = storage?.getItem(TOKEN);
let ended = false;

/** Whether the page has stopped requesting data, and waits for the user to sign in. */
export function signedOut() {
  return ended;
}

/** Fetches JSON from a path relative to the page. An error has the HTTP status, if there is one. */
export async function fetchJson(path) {
  const answer = await fetch(path, {
    signal: AbortSignal.timeout(20_000),
    // Data behind a token must not outlast the session in the browser's cache.
    ...(token ? { headers: { Authorization: `Bearer ${token}` }, cache: 'no-store' } : {}),
  });
  const body = answer.ok ? await answer.json() : await reason(answer);
  if (answer.status === 401 || answer.status === 403) end(token ? sentence(body) : '');
  if (ended) throw new Error('signed out');
  if (!answer.ok) throw Object.assign(new Error(body), { status: answer.status });
  return body;
}

async function reason(answer) {
  const text = await answer.text().catch(() => '');
  const fallback = `HTTP status ${answer.status}`;
  try {
    return JSON.parse(text).detail || fallback;
  } catch {
    return answer.headers.get('Content-Type')?.startsWith('text/plain') ? text.trim() || fallback : fallback;
  }
}

/** Removes the cluster's data from the page. A reload then discards what the scripts hold. */
function end(why) {
  if (ended) return;
  ended = true;
  const page = document.getElementById('cluster');
  const hadData = !page.querySelector('main').hidden;
  page.remove();
  document.title = 'Sign in · Ashlar';
  if (token || hadData) {
    storage?.removeItem(TOKEN);
    storage?.setItem(REASON, why);
    if (hadData) history.replaceState(null, '', location.pathname);
    location.reload();
    return;
  }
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

signOut.hidden = !token;
signOut.addEventListener('click', () => end(''));

// The Back button can restore a page from before a sign-out.
addEventListener('pageshow', (event) => {
  if (event.persisted && storage?.getItem(TOKEN) !== token) {
    document.body.replaceChildren();
    location.reload();
  }
});
