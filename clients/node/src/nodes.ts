// Sends a request to one node after another, until an answer is final or the time is over.

import { setMaxListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import { Agent, fetch } from 'undici';
import { ConflictError, HopelessError, LogReplacedError, OutcomeUnknownError, RefusedError, TrimmedError, UnavailableError } from './errors.js';
import type { LogOptions } from './options.js';

const ANSWER_MS = 5_000;
const TELL_MS = 1_000;
const SLOWEST_BYTES_PER_MS = 100;
const LONGEST_PAUSE_MS = 1_000;
const TIME_OUT = 'no answer in time (check the network, and the load of that machine)';

/** After these statuses, another node or a later try may succeed. */
const TEMPORARY = [408, 429, 500, 502, 503, 504, 507];

/** These refusals hold for each try of an append, also for one that is still under way. */
const FINAL_FOR_ALL_TRIES = [400, 412, 413, 422];

export interface Request {
  path: string;
  /** By `performance.now()`. */
  deadline: number;
  /** Makes the request an append. */
  body?: string;
  headers?: Record<string, string>;
  /** For the tries after one that may be stored. */
  repeatHeaders?: Record<string, string>;
  /** The time for which the node may hold a read. */
  waitMs?: number;
  signal?: AbortSignal;
}

export interface Answer<B> {
  body: B;
  logId: string;
}

interface Failure {
  why: string;
  mayBeStored?: boolean;
  isHopeless?: boolean;
}

interface Problem {
  type?: string;
  detail?: string;
  appended?: string;
  start?: number;
}

/** Waits, but not beyond an abort. */
export async function pause(ms: number, signal?: AbortSignal): Promise<void> {
  await sleep(Math.max(0, ms), undefined, { signal }).catch(() => undefined);
}

/** All calls stay with one node until it fails. */
export class Nodes {
  readonly #urls: string[];
  readonly #options: LogOptions;
  readonly #agent: Agent;
  #current = 0;
  isClosed = false;

  constructor(urls: string | string[], options: LogOptions) {
    this.#urls = (typeof urls === 'string' ? urls.split(',') : urls).map(checkedUrl);
    if (this.#urls.length === 0) throw new TypeError('A log needs the URL of at least one node');
    this.#options = options;
    this.#token();
    const ca = options.caFile === undefined ? undefined : readFileSync(options.caFile, 'utf8').replace('\uFEFF', '');
    if (ca?.includes('BEGIN CERTIFICATE') === false) throw new TypeError(`${options.caFile} is no PEM file with certificates`);
    this.#agent = new Agent({ connect: { ca, timeout: ANSWER_MS - 1_000 }, keepAliveTimeout: 60_000 });
  }

  #token(): string {
    const { token = '', tokenFile } = this.#options;
    const raw = tokenFile === undefined ? undefined : readFileSync(tokenFile);
    const text = (raw?.toString(raw[0] === 0xff ? 'utf16le' : 'utf8') ?? token).trim(); // also drops a byte-order mark
    if (!(raw ? /^[!-~]+$/ : /^[!-~]*$/).test(text)) {
      throw new TypeError('The token is empty, or has a space, a line break or a character outside of ASCII');
    }
    return text;
  }

  prefer(url = ''): void {
    if (this.#urls.includes(url)) this.#current = this.#urls.indexOf(url);
  }

  async close(): Promise<void> {
    this.isClosed = true;
    await this.#agent.destroy();
  }

  async call<B>(request: Request): Promise<Answer<B>> {
    const { deadline, body, headers = {}, signal } = request;
    const unknown = (why: string) => new OutcomeUnknownError(`The append may be stored. ${why}`, headers['Idempotency-Key'] ?? '');
    const failures = new Map<string, Failure>();
    let mayBeStored = false;
    for (let tries = 1; ; tries++) {
      if (signal?.aborted) throw mayBeStored ? unknown('The call was aborted') : signal.reason;
      const leftMs = deadline - performance.now();
      const isHopeless = this.isClosed || this.#urls.every((url) => failures.get(url)?.isHopeless);
      if (leftMs <= 0 || isHopeless) {
        const causes = [...failures].map(([url, { why }]) => `${url}: ${why}`).join('; ') || 'the time was over before a try';
        const why = this.isClosed ? 'The client is closed' : causes;
        throw mayBeStored ? unknown(why) : new (isHopeless ? HopelessError : UnavailableError)(why);
      }

      const node = this.#current;
      const url = this.#urls[node] ?? '';
      const limitMs = Math.min(leftMs, (request.waitMs ?? 0) + ANSWER_MS + (body?.length ?? 0) / SLOWEST_BYTES_PER_MS);
      let result: Answer<B> | Failure;
      try {
        result = await this.#try<B>(url, mayBeStored ? { ...request, headers: { ...headers, ...request.repeatHeaders } } : request, limitMs);
      } catch (error) {
        const isFinal = !mayBeStored || !(error instanceof RefusedError) || FINAL_FOR_ALL_TRIES.includes(error.status);
        throw isFinal ? error : unknown(`Its repeat is refused: ${error.message}`);
      }
      if ('body' in result) return result;

      if (limitMs >= 1_000 || !failures.has(url)) failures.set(url, result); // a last, short try would hide the cause
      mayBeStored ||= body !== undefined && result.mayBeStored === true;
      if (!signal?.aborted) this.#current = (node + 1) % this.#urls.length;
      if (tries % this.#urls.length === 0) {
        const longestMs = Math.min(LONGEST_PAUSE_MS, 50 * 2 ** (tries / this.#urls.length));
        await pause(Math.min((longestMs * (1 + Math.random())) / 2, deadline - performance.now()), signal);
      }
    }
  }

  /** Posts JSON to one node, once. The result does not matter. */
  async tell(path: string, value: object): Promise<void> {
    const request = { path, deadline: 0, body: JSON.stringify(value), headers: { 'Content-Type': 'application/json' } };
    await this.#try(this.#urls[this.#current] ?? '', request, TELL_MS).catch(() => undefined);
  }

  /** Empties the log through the testing API of the first node; false if that is not the primary. */
  async clean(deadline: number): Promise<boolean> {
    if ((await this.call<{ role: string }>({ path: 'v1/cluster', deadline })).body.role !== 'PRIMARY') return false;
    const url = this.#urls[0] ?? '';
    const result = await this.#try(url, { path: 'test/clean', deadline, body: '' }, deadline - performance.now()).catch(
      (refusal: Error) => ({ why: refusal.message }),
    );
    if ('body' in result) return true;
    throw new RefusedError(`${url} was not emptied; tests need the testing API, as of replicated-log dev: ${result.why}`, 'not-found');
  }

  async #try<B>(url: string, { path, body, headers, signal }: Request, limitMs: number): Promise<Answer<B> | Failure> {
    let token: string;
    try {
      token = this.#token();
    } catch (error) {
      return { why: `cannot use the token file: ${(error as Error).message}` }; // the file is being renewed
    }
    // Not AbortSignal.any, which keeps memory for each request while the caller's signal lives.
    const ending = new AbortController();
    const end = () => ending.abort();
    const timer = setTimeout(end, limitMs);
    if (signal) setMaxListeners(0, signal); // any number of calls may share it
    signal?.addEventListener('abort', end);
    let response, text;
    try {
      response = await fetch(`${url}/api/${path}`, {
        method: body === undefined ? 'GET' : 'POST',
        body,
        headers: token ? { ...headers, Authorization: `Bearer ${token}` } : headers,
        redirect: 'manual',
        signal: ending.signal,
        dispatcher: this.#agent,
      });
      text = await response.text();
    } catch (error) {
      return ending.signal.aborted ? { why: TIME_OUT, mayBeStored: true } : noAnswer(error);
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
    }
    if (response.status === 401 && this.#hasOtherToken(token)) return { why: 'the token was renewed meanwhile' };
    const json = parsed(text);
    if (response.status !== 200) return judge(url, response.status, json ?? {}, response.headers.get('WWW-Authenticate') ?? response.statusText);
    return json ? { body: json as B, logId: response.headers.get('Log-Id') ?? '' } : { why: 'its answer is not that of a node', mayBeStored: true };
  }

  #hasOtherToken(token: string): boolean {
    try {
      return this.#token() !== token;
    } catch {
      return true;
    }
  }
}

function checkedUrl(text: string): string {
  const url = text.trim().replace(/\/+$/, '');
  if (!/^https?:\/\/[^?#@\s]+$/.test(url) || !URL.canParse(url)) {
    throw new TypeError('Invalid URL of a node: expected one like http://localhost:8080, without a password');
  }
  return url;
}

function parsed(text: string): object | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return typeof value === 'object' && value !== null ? value : undefined;
  } catch {
    return undefined;
  }
}

function judge(url: string, status: number, problem: Problem, reason: string): Failure {
  const type = String(problem.type ?? '').replace(/.*:/, '');
  const why = `${status} ${problem.detail ?? reason}`;
  if (status === 202) return { why: 'it is stored, but not on enough nodes yet', mayBeStored: true };
  if (TEMPORARY.includes(status)) return { why, mayBeStored: problem.appended !== 'no' };
  // A starting node answers like that, too.
  if (status === 404 && !type) return { why: '404; the node is starting, or the URL is wrong', isHopeless: new URL(url).pathname !== '/' };
  if (type === 'trimmed') throw new TrimmedError(why, problem.start ?? 0);
  throw new (type === 'end-moved' ? ConflictError : type === 'log-replaced' ? LogReplacedError : RefusedError)(why, type, status);
}

function noAnswer(error: unknown): Failure {
  const { code = '', message = String(error) } = ((error as Error).cause ?? error) as { code?: string; message?: string };
  const hopeless = (why: string) => ({ why, isHopeless: true });
  if (/^CERT_(HAS_EXPIRED|NOT_YET_VALID)/.test(code)) {
    return hopeless('its certificate has expired or is not valid yet (renew it, or correct the clocks)');
  }
  if (code === 'ERR_TLS_CERT_ALTNAME_INVALID') {
    return hopeless('its certificate is for another host (call a name that it has, or add this name to it)');
  }
  if (/SELF_SIGNED|CERT_SIGNATURE|UNABLE_TO_(VERIFY|GET)/.test(code)) {
    return hopeless('its certificate is from an unknown authority (name that authority in REPLICATEDLOG_CACERT)');
  }
  if (code.includes('CERT')) return hopeless(`its certificate is refused: ${message}`);
  if (/^ERR_SSL_(WRONG_VERSION|PACKET_LENGTH|RECORD_LAYER)/.test(code)) return hopeless('the port has no TLS (use http://)');
  if (message === 'bad port') return hopeless('fetch refuses this port');
  if (code === 'ENOTFOUND' || code === 'EAI_AGAIN') return { why: 'unknown host (check the name in the URL)' };
  if (code === 'ECONNREFUSED') return { why: 'connection refused (check that the server runs, and its port)' };
  if (code === 'EHOSTUNREACH' || code === 'ENETUNREACH') return { why: 'no route to the host (check the network)' };
  if (code === 'UND_ERR_CONNECT_TIMEOUT') return { why: TIME_OUT };
  return { why: 'the connection ended without an answer (a port with TLS needs https://)', mayBeStored: true };
}

/** Reports a lasting failure every 30 s, and its end. */
export class Warnings {
  #due: number | undefined;

  constructor(
    private readonly who: string,
    private readonly warn: (line: string) => void,
  ) {}

  say(text: string): void {
    this.warn(`${this.who} ${text}`);
  }

  failing(why: string): void {
    if (performance.now() < (this.#due ?? 0)) return;
    this.#due = performance.now() + 30_000;
    this.say(`waits: ${why}`);
  }

  working(): void {
    if (this.#due !== undefined) this.say('continues');
    this.#due = undefined;
  }
}
