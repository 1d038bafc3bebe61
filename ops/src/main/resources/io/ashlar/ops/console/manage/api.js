/** Calls the management API. */

import { request } from '../http.js';
import { sentence } from '../words.js';
import { anonymous, secret, signOut } from './session.js';

export const PAGE = 50;
const API = anonymous ? 'v1/' : '../v1/';
const ROLES = ['viewer', 'volumes', 'operator', 'admin'];

/** A costly answer is reused for this many times as long as it took, up to a limit. */
const REUSE_FACTOR = 100;
const MAX_REUSE_MILLIS = 60_000;

const reused = new Map();

/** The answer of /v1/token. */
export let token;

export async function loadToken() {
  token = anonymous ? { role: 'viewer' } : await get('token');
}

/** Whether the token has at least this role. The server checks that again. */
export function may(role) {
  return ROLES.indexOf(token.role) >= ROLES.indexOf(role);
}

/** A template tag that encodes each value as one segment of a path. */
export function path(parts, ...values) {
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/** Appends the parameters that have a value. */
export function withQuery(target, parameters) {
  const query = new URLSearchParams(Object.entries(parameters).filter(([, value]) => value));
  return query.size ? `${target}?${query}` : target;
}

/** Returns the status and the JSON of an answer. The target is relative to /v1/, or with './' to the page. */
export async function send(method, target, body, headers = {}) {
  try {
    const answer = await request(target.startsWith('./') ? target : API + target, {
      method,
      body: JSON.stringify(body),
      headers: { ...(secret && { Authorization: `Bearer ${secret}` }), ...(body && { 'Content-Type': 'application/json' }), ...headers },
      cache: 'no-store',
    });
    return { status: answer.status, json: answer.status === 204 ? {} : await answer.json() };
  } catch (failure) {
    if (failure.status === 401 && document.querySelector('dialog').open) dispatchEvent(new Event('expired'));
    else if (failure.status === 401 || (failure.status === 403 && target === 'token')) signOut(sentence(failure.message));
    throw failure;
  }
}

export async function get(target, parameters = {}) {
  return (await send('GET', withQuery(target, parameters))).json;
}

/** Returns the state and the diagnosis of the whole cluster. */
export async function clusterState() {
  const { cluster, failure } = await get('./state.json');
  if (failure) throw Object.assign(new Error(failure), { status: 503 });
  return cluster;
}

/** Returns the items of all pages of a list. */
export async function all(target, parameters = {}, read = get) {
  const items = [];
  let cursor;
  do {
    const page = await read(target, { ...parameters, limit: 500, cursor });
    items.push(...page.items);
    items.readAt ??= page.readAt;
    cursor = page.next;
  } while (cursor);
  return items;
}

/** Like `get`, for a request whose cost grows with the cluster. `readAt` is the answer's time. */
export function costly(target, parameters = {}) {
  const key = withQuery(target, parameters);
  const readAt = Date.now();
  if (!(reused.get(key)?.until > readAt)) {
    const entry = { until: Infinity };
    entry.answer = get(key).then((json) => {
      entry.until = Date.now() + Math.min(MAX_REUSE_MILLIS, REUSE_FACTOR * (Date.now() - readAt));
      return { ...json, readAt };
    }, (failure) => {
      entry.until = 0;
      throw failure;
    });
    reused.set(key, entry);
  }
  return reused.get(key).answer;
}

/** Makes the page read everything again. */
export function invalidate() {
  reused.clear();
  dispatchEvent(new Event('invalidate'));
}
