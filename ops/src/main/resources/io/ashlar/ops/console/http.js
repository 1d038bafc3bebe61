/** Sends a request to a path relative to the page. An error has the HTTP status, if there is one. */
export async function request(path, options = {}) {
  const answer = await fetch(path, { signal: AbortSignal.timeout(20_000), ...options });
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
