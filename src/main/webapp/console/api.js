// Talks to the node that served this page.

/** The limit for an answer. */
const PATIENCE_MS = 5000;

/** The storage ends with the tab. A browser may forbid it; the token then lasts until a reload. */
const STORED = `token ${new URL('.', document.baseURI).pathname}`;

let token = null;
try {
  token = sessionStorage.getItem(STORED);
} catch {
  // as above
}

/** The refusals of reads with this token, by their scope. They are not sent again, because nodes count refusals for an alert. */
let refusals = new Map();

/** @param text as it was pasted; empty for no token */
export function useToken(text) {
  token = text.replace(/^\s*Bearer\s/i, '').replace(/[^!-~]/g, '') || null;
  refusals = new Map();
  try {
    if (token) sessionStorage.setItem(STORED, token);
    else sessionStorage.removeItem(STORED);
  } catch {
    // see STORED
  }
}

/** Returns whether requests carry a token. */
export function hasToken() {
  return token !== null;
}

export class Refused extends Error {
  constructor(status, problem) {
    super(problem.detail ?? problem.title ?? `Status ${status}`);
    this.status = status;
    this.type = String(problem.type ?? '');
    this.hadToken = false;
    /** Whether an append was stored: no, or unknown. */
    this.appended = problem.appended ?? 'unknown';
  }
}

/** The part of a read that decides which role it needs. */
function scopeOf(path) {
  const [route, query] = path.split('?');
  return route.endsWith('/entries') ? `${route} ${new URLSearchParams(query).get('prefix')}` : route;
}

export function isForbidden(error) {
  return error instanceof Refused && error.status === 403;
}

/** Fetches. An error status throws Refused; no answer in time throws another error. */
export async function call(path, options = {}) {
  const known = refusals; // the token may change before the answer
  const scope = options.method ? null : scopeOf(path);
  if (known.has(scope)) throw known.get(scope);
  const headers = { ...options.headers };
  if (token) headers.Authorization = `Bearer ${token}`;
  const signal = options.signal ?? AbortSignal.timeout(PATIENCE_MS);
  const answer = await fetch(path, { cache: 'no-store', ...options, headers, signal });
  if (!answer.ok) {
    const refusal = new Refused(answer.status, await answer.json().catch(() => ({})));
    refusal.hadToken = 'Authorization' in headers;
    const isLasting = answer.status === 403 || (answer.status === 401 && refusal.hadToken);
    if (scope && isLasting) known.set(scope, refusal);
    throw refusal;
  }
  return answer;
}

export async function json(path, options) {
  return (await call(path, options)).json();
}

export function post(path, body, options = {}) {
  return json(path, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify(body), ...options });
}
