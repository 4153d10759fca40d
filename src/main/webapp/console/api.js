// Talks to the node that served this page.

/** The limit for an answer. */
const PATIENCE_MS = 5000;

let token = null;

/** The refusals of reads with this token, by their scope. They are not sent again, because nodes count refusals for an alert. */
let refusals = new Map();

export function useToken(value) {
  token = value;
  refusals = new Map();
}

/** Returns whether requests carry a token. */
export function hasToken() {
  return token !== null;
}

export class Refused extends Error {
  constructor(status, problem) {
    super(problem.detail ?? problem.title ?? `Status ${status}`);
    this.status = status;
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
    const isLasting = answer.status === 403 || (answer.status === 401 && 'Authorization' in headers);
    if (scope && isLasting) known.set(scope, refusal);
    throw refusal;
  }
  return answer;
}

export async function json(path, options) {
  return (await call(path, options)).json();
}

/**
 * Follows the entries as server-sent events, until the signal aborts or the stream ends. Uses fetch, because EventSource
 * cannot send a token.
 *
 * @param onEvent receives new events; none when the connection is open
 */
export async function follow(path, signal, onEvent) {
  const answer = await call(path, { signal, headers: { Accept: 'text/event-stream' } });
  onEvent([]);
  const reader = answer.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = '';
  for (;;) {
    const { value, done } = await reader.read();
    if (done) return;
    const blocks = (rest + value).split('\n\n');
    rest = blocks.pop();
    const events = blocks.map(parseEvent).filter((event) => event.data);
    if (events.length > 0) onEvent(events);
  }
}

function parseEvent(block) {
  const event = { name: 'message', data: '' };
  for (const line of block.split('\n')) {
    const [, field, value] = /^(\w*): ?(.*)$/s.exec(line) ?? [];
    if (field === 'event') event.name = value;
    if (field === 'data') event.data += value;
  }
  return event;
}
