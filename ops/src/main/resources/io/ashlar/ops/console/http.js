/** A change may wait 30 s in the API before it fails with its cause. */
const SECONDS = { read: 20, change: 60 };

/** Sends a request to a path relative to the page. An error has the HTTP status, if there is one. */
export async function request(path, options = {}) {
  const seconds = (options.method ?? 'GET') === 'GET' ? SECONDS.read : SECONDS.change;
  const answer = await fetch(path, { signal: AbortSignal.timeout(1000 * seconds), ...options }).catch((failure) => {
    throw failure.name === 'TimeoutError' ? new Error(`no answer within ${seconds} s`) : failure;
  });
  if (!answer.ok) throw Object.assign(new Error(await reason(answer)), { status: answer.status });
  return answer;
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
