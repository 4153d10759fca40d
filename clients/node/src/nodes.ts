// Sends a request to one node after another, until an answer is final or the time is over.

import { setMaxListeners } from 'node:events';
import { readFileSync } from 'node:fs';
import { Connections, type Failure, type Response, TIME_OUT } from './connections.js';
import { ConflictError, HopelessError, LogReplacedError, OutcomeUnknownError, RefusedError, TrimmedError, UnavailableError } from './errors.js';
import type { History } from './history.js';
import { KnownLog } from './known-log.js';
import type { LogOptions } from './options.js';
import { backoffMs, now, pause } from './time.js';
import { Turns } from './turns.js';

const ANSWER_MS = 5_000;
const TELL_MS = 1_000;
const SLOWEST_BYTES_PER_MS = 100;
const LONGEST_PAUSE_MS = 1_000;

/** The connections that reads share. Each follower needs one of its own for its wait. */
const READ_CONNECTIONS = 6;

/** After these statuses, another node or a later try may succeed. */
const TEMPORARY = [408, 429, 500, 502, 503, 504, 507];

/** The node has another log than the request names, and has done nothing. */
const WRONG_LOG = 421;

/** These refusals hold for each try of an append, also for one that is still under way. */
export const FINAL_FOR_ALL_TRIES = [400, 412, 413, 422];

/** The fixtures for tests name their log here. It replaces the URLs of each client that was made from the environment. */
export const FIXTURE_URL = 'REPLICATEDLOG_FIXTURE_URL';

export interface Request {
  path: string;
  /** By `now()`. */
  deadline: number;
  body?: string;
  /** The number of appends in the body. The answer is then an array with as many outcomes. */
  lines?: number;
  logId?: string;
  place?: string;
  lastEntry?: string;
  isSurvey?: boolean;
  /** The time for which the node may hold a read. */
  waitMs?: number;
  signal?: AbortSignal;
}

export interface Answer<B> {
  body: B;
  history: History;
  lastEntry: string;
}

export interface Problem {
  type?: string;
  detail?: string;
  appended?: string;
  start?: number;
  lostFrom?: number;
  lostBefore?: number;
}

/** All calls stay with one node until it fails. */
export class Nodes {
  readonly #urls: string[];
  readonly #options: LogOptions;
  readonly #connections: Connections;
  readonly #turns = new Turns(READ_CONNECTIONS);
  readonly log = new KnownLog();
  current = 0;
  followsFixture = false;
  isClosed = false;

  /** An offset that the log had reached, and when. */
  known = { offset: 0, at: -Infinity };

  constructor(urls: string | string[], options: LogOptions) {
    this.#urls = checkedUrls(urls);
    this.#options = options;
    if (typeof options.token !== 'function') this.#token(options.token);
    this.#connections = new Connections(options.caFile);
  }

  get urls(): string[] {
    const fixture = this.followsFixture && process.env[FIXTURE_URL];
    return fixture ? checkedUrls(fixture) : this.#urls;
  }

  #token(given = ''): string {
    const { tokenFile } = this.#options;
    const raw = tokenFile === undefined ? undefined : readFileSync(tokenFile);
    // PowerShell saves UTF-16, and no decoder of Node chooses the encoding by the byte-order mark.
    const text = (raw?.toString(raw[0] === 0xff ? 'utf16le' : 'utf8') ?? given).trim(); // also drops a byte-order mark
    if (!(raw ? /^[!-~]+$/ : /^[!-~]*$/).test(text)) {
      throw new TypeError('The token is empty, or has a space, a line break or a character outside of ASCII');
    }
    return text;
  }

  async #presentToken(limitMs: number): Promise<string> {
    const { token } = this.#options;
    if (typeof token !== 'function') return this.#token(token);
    const answered = new AbortController();
    const silence = pause(limitMs, answered.signal).then(() => (answered.signal.aborted ? '' : Promise.reject(new Error('its function gives no result'))));
    try {
      return this.#token(await Promise.race([token(), silence]));
    } finally {
      answered.abort();
    }
  }

  prefer(url = ''): void {
    if (this.urls.includes(url)) this.current = this.urls.indexOf(url);
  }

  /** Asks all nodes for their logs if that is due, and waits for the survey. */
  async survey(deadline: number, signal?: AbortSignal): Promise<void> {
    if (this.log.beginSurvey(this.urls, (url) => this.#ask(url))) this.known = { offset: 0, at: -Infinity }; // it may be of another log
    await this.log.surveyed(deadline, signal);
  }

  async #ask(url: string): Promise<History | undefined> {
    const result = await this.send(url, { path: 'v1/history', deadline: 0, isSurvey: true }, ANSWER_MS).catch(() => undefined);
    return result && 'body' in result ? result.history : undefined;
  }

  /** The node for the next request. Throws if the URLs lead to several logs. */
  choose(): number {
    const [urls, found] = [this.urls, this.log.judge()];
    const first = this.current % urls.length;
    if (found.length > 0) this.prefer([...urls.slice(first), ...urls].find((url) => found.includes(url)));
    return this.current % urls.length;
  }

  close(): void {
    this.isClosed = true;
    this.#connections.close();
  }

  /** Reads, or posts a change that can be repeated. */
  async call<B>(request: Request): Promise<Answer<B>> {
    const { deadline, body, waitMs, signal } = request;
    if (signal) setMaxListeners(0, signal); // any number of calls may share it
    const unknown = (why: string) => new OutcomeUnknownError(`The change may be made. ${why}`, '');
    const tries = new Tries(this);
    for (let mayBeMade = false; ; ) {
      await tries.pause(deadline, signal);
      if (!this.isClosed && !signal?.aborted) await this.survey(deadline, signal);
      const endTurn = waitMs ? () => {} : await this.#turns.take(deadline, signal);
      let result: Answer<B> | Failure;
      try {
        if (signal?.aborted) throw mayBeMade ? unknown('The call was aborted') : signal.reason;
        const isHopeless = this.isClosed || tries.isHopeless;
        if (!endTurn || now() >= deadline || isHopeless) {
          const why = `${endTurn ? '' : 'The client has too many reads at once; '}${tries.why}`;
          throw mayBeMade ? unknown(why) : new (isHopeless ? HopelessError : UnavailableError)(why);
        }
        result = await tries.next<B>(request);
      } catch (error) {
        const isFinal = !mayBeMade || !(error instanceof RefusedError) || FINAL_FOR_ALL_TRIES.includes(error.status);
        throw isFinal ? error : unknown(`Its repeat is refused: ${error.message}`);
      } finally {
        endTurn?.();
      }
      if ('body' in result) return result;
      mayBeMade ||= body !== undefined && result.mayBeStored === true;
    }
  }

  /** Posts JSON to one node, once. The result does not matter. */
  async tell(path: string, value: object): Promise<void> {
    await this.send(this.urls[this.current % this.urls.length] ?? '', { path, deadline: 0, body: JSON.stringify(value) }, TELL_MS).catch(() => undefined);
  }

  /** Empties the log through the testing API of the first node; false if that is not the primary. */
  async clean(deadline: number): Promise<boolean> {
    if ((await this.call<{ role: string }>({ path: 'v1/cluster', deadline })).body.role !== 'PRIMARY') return false;
    const url = this.urls[0] ?? '';
    const result = await this.send(url, { path: 'test/clean', deadline, body: '' }, deadline - now()).catch(
      (refusal: Error) => ({ why: refusal.message }),
    );
    if ('body' in result) return true;
    throw new RefusedError(`${url} was not emptied; tests need the testing API, as of replicated-log dev: ${result.why}`, 'not-found');
  }

  /** One try. @param limitMs the longest silence */
  async send<B>(url: string, { path, body, lines, logId, place, lastEntry, isSurvey, signal }: Request, limitMs: number): Promise<Answer<B> | Failure> {
    let token: string;
    try {
      token = await this.#presentToken(limitMs);
    } catch (error) {
      // The file is being renewed, or the issuer is down.
      return { why: `cannot use the token${this.#options.tokenFile ? ' file' : ''}: ${(error as Error | undefined)?.message}` };
    }
    const known = isSurvey ? '' : this.log.history.logId;
    const headers = {
      ...(token && { Authorization: `Bearer ${token}` }),
      ...(known && { 'Log-Known': known }),
      ...(logId && { 'Log-Id': logId }),
      ...(place && { 'Log-Place': place }),
      ...(lastEntry && { 'Log-Last-Entry': lastEntry }),
      ...(body !== undefined && { 'Content-Type': lines ? 'application/x-ndjson' : 'application/json' }),
    };
    const response = await this.#connections.exchange(`${url}/api/${path}`, headers, body, limitMs, signal, isSurvey);
    if ('why' in response) return response;
    if (!isSurvey) this.log.note(url, response.history);
    return response.status === 401 && this.#hasOtherToken(token) ? { why: 'the token was renewed meanwhile' } : read<B>(url, response, lines);
  }

  /** A function may make a new token at each call, so only a file gets a further try. */
  #hasOtherToken(token: string): boolean {
    try {
      return this.#options.tokenFile !== undefined && this.#token() !== token;
    } catch {
      return true;
    }
  }
}

/** The tries of one call, at one node after another. */
export class Tries {
  readonly #failures = new Map<string, Failure>();
  #count = 0;
  #node = 0;
  #dueAt = -Infinity;

  constructor(private readonly nodes: Nodes) {}

  async next<B>(request: Request): Promise<Answer<B> | Failure> {
    this.#node = this.nodes.choose();
    const url = this.nodes.urls[this.#node] ?? '';
    const limitMs = Math.min(request.deadline - now(), (request.waitMs ?? 0) + ANSWER_MS + (request.body?.length ?? 0) / SLOWEST_BYTES_PER_MS);
    const result = await this.nodes.send<B>(url, request, limitMs);
    // A last, short try would hide the cause.
    if ('why' in result && !request.signal?.aborted) this.failed(limitMs >= 1_000 || result.isWrongLog ? result : (this.#failures.get(url) ?? result));
    return result;
  }

  failed(failure: Failure): void {
    const { urls } = this.nodes;
    this.#failures.set(urls[this.#node] ?? '', failure);
    this.nodes.current = (this.#node + 1) % urls.length;
    const hasTriedAll = ++this.#count % urls.length === 0;
    // A client that has started before its nodes has learnt nothing from its first survey.
    if (failure.isWrongLog || (hasTriedAll && urls.length > 1 && !this.nodes.log.history.logId)) this.nodes.log.doubt();
    if (hasTriedAll) {
      this.#dueAt = now() + (backoffMs(50, LONGEST_PAUSE_MS, this.#count / urls.length) * (1 + Math.random())) / 2;
    }
  }

  succeeded(): void {
    this.#failures.clear();
    this.#count = 0;
  }

  /** Waits after each round of failures. */
  async pause(deadline: number, signal?: AbortSignal): Promise<void> {
    if (this.#dueAt > now()) await pause(Math.min(this.#dueAt, deadline) - now(), signal);
  }

  get isHopeless(): boolean {
    return this.nodes.urls.every((url) => this.#failures.get(url)?.isHopeless);
  }

  get why(): string {
    const causes = [...this.#failures].map(([url, { why }]) => `${url}: ${why}`).join('; ');
    if (this.nodes.isClosed) return `The client is closed${causes && '; '}${causes}`;
    return causes || `${this.nodes.urls[this.#node]}: ${TIME_OUT}`; // the first try is still under way
  }
}

function checkedUrls(given: string | string[]): string[] {
  const urls = (typeof given === 'string' ? given.split(',') : given).map(checkedUrl);
  if (urls.length === 0) throw new TypeError('A log needs the URL of at least one node');
  return urls;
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

function read<B>(url: string, { status, reason, history, lastEntry, text }: Response, lines?: number): Answer<B> | Failure {
  const json = parsed(status === 200 && lines ? `[${text.trim().replaceAll('\n', ',')}]` : text);
  const problem: Problem = json ?? {};
  // A starting node answers like that, too.
  if (status === 404 && !problem.type) return { why: '404; the node is starting, or the URL is wrong', isHopeless: new URL(url).pathname !== '/' };
  if (status !== 200) return judge(status, problem, reason);
  const outcomes = Array.isArray(json) ? json.filter((line) => line?.offset !== undefined || line?.status !== undefined).length : undefined;
  return json && outcomes === lines ? { body: json as B, history, lastEntry } : { why: 'its answer is not that of a node', mayBeStored: true };
}

/** Throws if the answer is final. */
export function judge(status: number, problem: Problem, reason = ''): Failure {
  const type = String(problem.type ?? '').replace(/.*:/, '');
  const why = `${status} ${problem.detail ?? reason}`;
  if (status === 202) return { why: 'it is stored, but not on enough nodes yet', mayBeStored: true };
  if (TEMPORARY.includes(status)) return { why, mayBeStored: problem.appended !== 'no' };
  if (status === WRONG_LOG) return { why, isWrongLog: true };
  if (type === 'log-replaced') throw new LogReplacedError(why, type, status, problem.lostFrom, problem.lostBefore);
  if (type === 'trimmed') throw new TrimmedError(why, problem.start ?? 0);
  throw new (type === 'end-moved' ? ConflictError : RefusedError)(why, type, status);
}

/** Reports a lasting failure every 30 s, and its end. */
export class Warnings {
  #due: number | undefined;
  failure = '';

  constructor(
    private readonly who: string,
    private readonly warn: (line: string) => void,
  ) {}

  say(text: string): void {
    this.warn(`${this.who} ${text}`);
  }

  failing(why: string): void {
    this.failure = why;
    if (now() < (this.#due ?? 0)) return;
    this.#due = now() + 30_000;
    this.say(`waits: ${why}`);
  }

  working(): void {
    if (this.#due !== undefined) this.say('continues');
    [this.#due, this.failure] = [undefined, ''];
  }
}
