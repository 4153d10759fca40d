// The queue of appends. Those that wait share one request, and each has its own outcome.

import { setMaxListeners } from 'node:events';
import type { Failure } from './connections.js';
import { OutcomeUnknownError, RefusedError, UnavailableError } from './errors.js';
import type { History } from './history.js';
import { FINAL_FOR_ALL_TRIES, judge, type Nodes, type Problem, Tries } from './nodes.js';
import type { Appended, CallOptions } from './options.js';
import { BEHIND_FAILED_ERASURE, CallOrder } from './order.js';
import { clearTimeout, MAX_TIMER_MS, now, setTimeout } from './time.js';
import type { Witness } from './witness.js';

/** The limits of one request. A longer append has a request of its own. */
const REQUEST_APPENDS = 1_000;
const REQUEST_MESSAGES = 10_000;
const REQUEST_CHARACTERS = 1 << 20;

/** From these on, the queue is full. */
const QUEUE_APPENDS = 10_000;
const QUEUE_CHARACTERS = 16 << 20;

/** The age up to which a known offset is good enough to tell a node when an append was first sent. */
const KNOWN_MS = 5_000;

/** A node has not tried this append, because an earlier one must be repeated. */
const SKIPPED = 424;

export interface Append {
  /** Of its line, with the closing brace. */
  members: string;
  count: number;
  key: string;
  hasOwnKey: boolean;
  /** An offset that the log had reached before the first try. */
  since?: number;
  deadline: number;
  /** Until the first try, each success of the queue moves the deadline this far ahead. */
  patienceMs: number;
  signal?: AbortSignal;
  /** Of the reads on which its conditions depend. */
  witness?: Witness;
}

export type Limits = Pick<Append, 'deadline' | 'patienceMs'>;

interface Pending extends Append {
  /** Its number in the order of the calls. */
  call: number;
  mayBeStored: boolean;
  timer?: NodeJS.Timeout;
  resolve: (appended: Appended) => void;
  reject: (error: unknown) => void;
}

type Line = Problem & { status?: number; satisfied?: boolean; offset: number; count?: number };

/** The queues that have appends without an outcome. */
const busy = new Set<AppendQueue>();
const warnAtExit = () => busy.forEach((queue) => queue.warnOfLoss());

/** One request is under way at a time, so the log gets the appends in their order. */
export class AppendQueue {
  readonly order = new CallOrder();
  readonly #waiting = new Set<Pending>();
  /** One listener serves all appends of a signal, because a signal needs longer for each further listener. */
  readonly #bySignal = new Map<AbortSignal, { appends: Set<Pending>; abort: () => void }>();
  #tries: Tries;
  #requestAppends = REQUEST_APPENDS;
  #succeededAt = -Infinity;
  #characters = 0;
  #roomWanted: (() => void)[] = [];
  #sending: Promise<void> | undefined;
  /** Ends a request whose appends have all given up, so that the process can end. */
  #abandon = new AbortController();

  constructor(
    private readonly nodes: Nodes,
    private readonly warn?: (line: string) => void,
    /** A log without its last entry refuses each append. */
    private readonly witness?: Witness,
  ) {
    this.#tries = new Tries(nodes);
  }

  add(append: Append): Promise<Appended> {
    return new Promise((resolve, reject) => {
      const pending: Pending = { ...append, call: this.order.begin(), mayBeStored: append.since !== undefined, resolve, reject };
      this.#waiting.add(pending);
      this.#characters += append.members.length;
      if (append.signal?.aborted) return this.#abort(pending);
      if (this.nodes.isClosed) return this.#giveUp(pending);
      if (append.signal) this.#listen(append.signal, pending);
      this.#expireLater(pending);
      this.#sending ??= this.#sendAll();
    });
  }

  /** Sends an erasure in its turn. For the calls that wait behind it, each answer counts as a success. */
  erase<T>(options: CallOptions, limits: Limits, send: (deadline: number) => Promise<T>): Promise<T> {
    return this.order.erase(options, async () => {
      try {
        const erased = await send(this.#deadlineOf(limits));
        this.#succeededAt = now();
        return erased;
      } catch (error) {
        if (error instanceof RefusedError) this.#succeededAt = now();
        else this.#stopBehindErasure();
        throw error;
      }
    });
  }

  /** An erasure without an answer may still arrive, and would erase the appends that wait behind it. */
  #stopBehindErasure(): void {
    this.order.erasureFailed();
    this.#waiting.forEach((pending) => this.#giveUp(pending, BEHIND_FAILED_ERASURE));
  }

  async ready(): Promise<void> {
    while (this.#waiting.size >= QUEUE_APPENDS || this.#characters >= QUEUE_CHARACTERS) await new Promise<void>((wake) => this.#roomWanted.push(wake));
  }

  /** Resolves once each append has its outcome. */
  async finished(): Promise<void> {
    await this.#sending;
  }

  warnOfLoss(): void {
    const sent = [...this.#waiting].filter(({ mayBeStored }) => mayBeStored).length;
    this.warn?.(`The process ends with waiting appends: ${sent} may be stored, and the last ${this.#waiting.size - sent} are not. Await log.close() first`);
  }

  #listen(signal: AbortSignal, pending: Pending): void {
    if (!this.#bySignal.has(signal)) {
      const appends = new Set<Pending>();
      const abort = () => appends.forEach((one) => this.#abort(one));
      this.#bySignal.set(signal, { appends, abort });
      setMaxListeners(0, signal);
      signal.addEventListener('abort', abort);
    }
    this.#bySignal.get(signal)?.appends.add(pending);
  }

  /** A wait behind other appends does not count while those succeed. */
  #deadlineOf({ deadline, patienceMs }: Limits): number {
    return Math.max(deadline, this.#succeededAt + patienceMs);
  }

  #expireLater(pending: Pending): void {
    const expire = () => (now() < this.#deadlineOf(pending) ? this.#expireLater(pending) : this.#giveUp(pending));
    pending.timer = setTimeout(expire, Math.min(MAX_TIMER_MS, Math.max(0, Math.ceil(this.#deadlineOf(pending) - now()))));
  }

  #abort(pending: Pending): void {
    this.#fail(pending, pending.mayBeStored ? unknown(pending, 'The call was aborted') : pending.signal?.reason);
  }

  #giveUp(pending: Pending, why = this.#tries.why): void {
    this.#fail(pending, pending.mayBeStored ? unknown(pending, why) : new UnavailableError(why));
  }

  #refuse(pending: Pending, refusal: RefusedError): void {
    const isFinal = !pending.mayBeStored || FINAL_FOR_ALL_TRIES.includes(refusal.status);
    this.#fail(pending, isFinal ? refusal : unknown(pending, `Its repeat is refused: ${refusal.message}`));
  }

  #fail(pending: Pending, error: unknown): void {
    this.#remove(pending);
    pending.reject(error);
    if (this.#waiting.size === 0 && this.#sending) this.#abandon.abort();
  }

  #remove(pending: Pending): void {
    if (!this.#waiting.delete(pending)) return;
    clearTimeout(pending.timer);
    this.order.end(pending.call);
    this.#characters -= pending.members.length;
    const listener = pending.signal && this.#bySignal.get(pending.signal);
    if (pending.signal && listener?.appends.delete(pending) && listener.appends.size === 0) {
      pending.signal.removeEventListener('abort', listener.abort);
      this.#bySignal.delete(pending.signal);
    }
  }

  async #sendAll(): Promise<void> {
    this.#tries = new Tries(this.nodes);
    if (this.warn && busy.add(this).size === 1) process.on('exit', warnAtExit);
    try {
      await undefined; // the caller's further appends join the first request
      while (this.#waiting.size > 0) {
        if (this.#abandon.signal.aborted) this.#abandon = new AbortController();
        const [first] = this.#waiting;
        await (first && this.order.isHeld(first.call) ? this.order.turn({}, first.call) : this.#attempt(this.#abandon.signal));
        this.#roomWanted.splice(0).forEach((wake) => wake());
      }
    } catch (error) {
      this.#waiting.forEach((pending) => this.#giveUp(pending, String(error)));
    } finally {
      this.#sending = undefined;
      this.#roomWanted.splice(0).forEach((wake) => wake());
      if (busy.delete(this) && busy.size === 0) process.off('exit', warnAtExit);
    }
  }

  /** Sends the first appends once. */
  async #attempt(signal: AbortSignal): Promise<void> {
    await this.#tries.pause(Infinity, signal);
    await this.nodes.survey(Infinity, signal);
    try {
      if (await this.#knowsOffset(signal)) await this.#send(this.#nextRequest(), signal);
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      this.#nextRequest().forEach((pending) => this.#refuse(pending, error)); // the question for the offset is refused
    }
    if (this.#tries.isHopeless) this.#waiting.forEach((pending) => this.#giveUp(pending));
  }

  async #knowsOffset(signal: AbortSignal): Promise<boolean> {
    if (now() - this.nodes.known.at <= KNOWN_MS) return true;
    const state = await this.#tries.next<{ committed?: number; primary?: string }>({ path: 'v1/cluster', deadline: Infinity, signal });
    if ('why' in state) return false;
    this.nodes.known = { offset: state.body.committed ?? 0, at: now() };
    this.nodes.prefer(state.body.primary);
    return true;
  }

  #nextRequest(): Pending[] {
    const request: Pending[] = [];
    let [characters, messages] = [0, 0];
    const logs = new Set<string>(); // a request names only one place
    for (const pending of this.#waiting) {
      if (this.order.isHeld(pending.call)) break;
      characters += pending.members.length;
      messages += pending.count;
      if (pending.witness) logs.add(pending.witness.history.logId);
      const isFull = characters > REQUEST_CHARACTERS || messages > REQUEST_MESSAGES || logs.size > 1;
      if (request.length === this.#requestAppends || (request.length > 0 && isFull)) break;
      request.push(pending);
    }
    return request;
  }

  async #send(request: Pending[], signal: AbortSignal): Promise<void> {
    if (request.length === 0 || signal.aborted) return;
    // A node that has forgotten keys since that offset refuses a repeat, instead of storing it twice.
    const body = request.map(({ mayBeStored, since, members }) => `{${mayBeStored ? `"since":${since},` : ''}${members}\n`).join('');
    const place = request.flatMap(({ witness }) => witness ?? []).sort((one, other) => other.end - one.end)[0]?.place;
    const before = request.map(({ mayBeStored }) => mayBeStored);
    for (const pending of request) {
      Object.assign(pending, { deadline: this.#deadlineOf(pending), patienceMs: 0, since: pending.since ?? this.nodes.known.offset, mayBeStored: true });
    }
    const restore = () => request.forEach((pending, i) => (pending.mayBeStored = before[i] === true));
    let answer;
    try {
      answer = await this.#tries.next<Line[]>({ path: 'v1/appends', deadline: Infinity, body, lines: request.length, place, lastEntry: this.witness?.lastEntry, signal });
    } catch (error) {
      if (!(error instanceof RefusedError)) throw error;
      restore();
      // The cause may be one append, or a lower limit of the log.
      if (request.length > 1 && [400, 409, 413].includes(error.status)) this.#requestAppends = request.length >> 1;
      else request.forEach((pending) => this.#refuse(pending, error));
      return;
    }
    if ('body' in answer || !answer.mayBeStored) restore();
    if ('body' in answer) this.#read(request, answer.body, answer.history);
  }

  #read(request: Pending[], lines: Line[], history: History): void {
    const size = this.#waiting.size;
    const [failure] = request.flatMap((pending, i) => this.#readLine(pending, lines[i] as Line, history) ?? []);
    if (this.#waiting.size < size) {
      this.#succeededAt = now();
      this.#requestAppends = Math.min(REQUEST_APPENDS, 2 * this.#requestAppends);
      this.#tries.succeeded();
    }
    if (failure) this.#tries.failed(failure);
  }

  #readLine(pending: Pending, line: Line, history: History): Failure | undefined {
    const { offset, count = 1, satisfied = true, status = satisfied ? 200 : 202 } = line;
    if (status === 200) {
      if (!pending.hasOwnKey) this.nodes.known = { offset, at: now() }; // the caller's key may give an old offset
      this.#remove(pending);
      pending.witness?.passed(history, offset + count);
      pending.resolve({ offset, count, logId: history.originOf(offset) });
      return undefined;
    }
    try {
      const failure = status === SKIPPED ? { why: `${status} ${line.detail}` } : judge(status, line);
      pending.mayBeStored ||= failure.mayBeStored === true;
      return failure;
    } catch (refusal) {
      this.#refuse(pending, refusal as RefusedError);
      return undefined;
    }
  }
}

function unknown({ key, since }: Pending, why: string): OutcomeUnknownError {
  return new OutcomeUnknownError(`The append may be stored. ${why}`, key, since);
}
