import { AppendQueue } from './appends.js';
import { Calls, PAGE_ENTRIES, POLL_MS, requireStream, selected, type Page, type Query } from './calls.js';
import { Consumer } from './consumer.js';
import { Decider, type DecisionOfAll } from './decision.js';
import { DecisionQueue } from './decision-queue.js';
import type { Delivery, Entry } from './entry.js';
import { HopelessError, RefusedError, TrimmedError, UnavailableError } from './errors.js';
import * as known from './known-options.js';
import { Warnings } from './nodes.js';
import type {
  AppendOptions,
  Appended,
  CallOptions,
  ConsumeOptions,
  DecideAllOptions,
  DecideOptions,
  Erased,
  EraseOptions,
  FollowOptions,
  LogOptions,
  NewestOptions,
  ReadOptions,
  StreamInfo,
} from './options.js';
import { pause } from './time.js';
import { Witness } from './witness.js';

type Decision = readonly unknown[] | null | undefined;

/** The variables of the program `replicated-log`. An empty one counts as absent. */
export function optionsFromEnv(): LogOptions {
  const { REPLICATEDLOG_CACERT, REPLICATEDLOG_TOKEN_FILE, REPLICATEDLOG_TOKEN } = process.env;
  return { caFile: REPLICATEDLOG_CACERT || undefined, tokenFile: REPLICATEDLOG_TOKEN_FILE || undefined, token: REPLICATEDLOG_TOKEN };
}

/** A client of the nodes at some URLs. Make one, and share it. */
export class Log {
  readonly #calls: Calls;
  readonly #queue: AppendQueue;
  readonly #decisions = new DecisionQueue();
  readonly #consumers = new Map<Consumer, Promise<void>>();

  constructor(urls: string | string[], options: LogOptions = {}) {
    known.check(options, known.LOG);
    this.#calls = new Calls(urls, options);
    this.#queue = new AppendQueue(this.#calls.nodes, this.#calls.warn);
  }

  /**
   * Reads REPLICATEDLOG_URL, REPLICATEDLOG_CACERT, and REPLICATEDLOG_TOKEN_FILE or REPLICATEDLOG_TOKEN.
   * During a test with the fixture, the client uses the test's log, whenever it was made.
   */
  static fromEnv(options: LogOptions = {}): Log {
    known.check(options, known.LOG);
    const log = new Log(process.env.REPLICATEDLOG_URL || 'http://localhost:8080', { ...optionsFromEnv(), ...options });
    log.#calls.nodes.followsFixture = true;
    return log;
  }

  /** Stores a string as it is, and any other value as JSON; once. Appends that wait at the same time share a request, and keep their order. */
  async append(stream: string, value: unknown, options: AppendOptions = {}): Promise<Appended> {
    return this.appendAll({ [requireStream(stream)]: [value] }, options);
  }

  /** Stores the values of each stream: all of them once, or none. */
  async appendAll(values: Record<string, readonly unknown[]>, options: AppendOptions = {}): Promise<Appended> {
    known.check(options, known.APPEND);
    return this.#queue.add(this.#calls.encode(values, options));
  }

  /** Waits while the queue of appends is full. Await it before each append that you do not await. */
  ready(): Promise<void> {
    return this.#queue.ready();
  }

  /**
   * Yields the entries of a stream, of a prefix like `order-*`, or of the whole log, up to the present end.
   * Throws a `TrimmedError` if entries from the start on are trimmed. An erased entry keeps its place, and its `data` throws.
   */
  async *read<T = unknown>(streams?: string, options: ReadOptions = {}): AsyncGenerator<Entry<T>, void> {
    known.check(options, known.READ);
    const witness = new Witness(options);
    let page = await this.#firstPage<T>(streams, witness, options);
    const end = page.committed; // or writers could keep the read from ending
    yield* page.entries;
    for (let from = -1; from < page.next && page.next < end; ) {
      from = page.next;
      page = await this.#calls.page(streams, witness, { from, until: options.until?.toISOString(), ...shown(options) }, options.signal);
      yield* page.entries;
    }
  }

  #firstPage<T>(streams: string | undefined, witness: Witness, options: ReadOptions): Promise<Page<T>> {
    const { start = 0, since, until, signal } = options;
    const from = start === 'oldest' ? undefined : start;
    return this.#calls.page(streams, witness, { from, since: since?.toISOString(), until: until?.toISOString(), ...shown(options) }, signal);
  }

  /** Yields entries, the newest first. */
  async *readNewest<T = unknown>(streams?: string, options: NewestOptions = {}): AsyncGenerator<Entry<T>, void> {
    known.check(options, known.NEWEST);
    const { limit = Infinity, start, since, until, signal } = options;
    const witness = new Witness();
    for (let left = limit, from = start === 'oldest' ? undefined : start; left > 0; ) {
      const times = { since: since?.toISOString(), until: until?.toISOString() };
      const query = { order: 'newest', from, ...times, limit: Math.min(left, PAGE_ENTRIES), erased: 'show', ...selected(options) };
      const page: Page<T> = await this.#calls.page(streams, witness, query, signal);
      yield* page.entries;
      left -= page.entries.length;
      if (page.trimmed && left > 0 && start !== 'oldest') throw new TrimmedError(`The entries before offset ${page.start} are trimmed`, page.start);
      if (!page.more) return;
      [from, witness.end] = [page.next, page.next + 1];
    }
  }

  /** As `read`, and then yields each new entry. It waits through outages of the log, and ends quietly at an abort. */
  async *follow<T = unknown>(streams?: string, options: FollowOptions = {}): AsyncGenerator<Entry<T>, void> {
    known.check(options, known.FOLLOW);
    const warnings = new Warnings(`The follower of ${streams ?? 'the log'}`, this.#calls.warn);
    const isStopped = () => options.signal?.aborted || this.#calls.nodes.isClosed;
    const witness = new Witness(options);
    let page: Page<T> | undefined;
    let end = Infinity;
    while (!isStopped()) {
      try {
        page = await (page
          ? this.#calls.page<T>(streams, witness, { from: page.next, waitMs: POLL_MS, ...shown(options) }, options.signal, this.#calls.deadline(10_000))
          : this.#firstPage<T>(streams, witness, options));
      } catch (error) {
        if (isStopped()) return;
        // Only the first page has a deadline, so that a wrong URL is noticed.
        const isLateToken = error instanceof RefusedError && error.status === 401;
        if (!page || !(error instanceof UnavailableError || isLateToken) || error instanceof HopelessError) throw error;
        warnings.failing(error.message);
        if (isLateToken) await pause(1_000, options.signal);
        continue;
      }
      warnings.working();
      for (const entry of page.entries) if (!isStopped()) yield entry;
      end = Math.min(end, page.committed); // a restored log may be shorter
      if (page.next >= end && !isStopped()) await options.caughtUp?.(page.next);
    }
  }

  /**
   * Reads a stream, and appends the values that `decision` returns. After a faster writer, it decides again.
   * Throws a `TrimmedError` or an `ErasedError` if entries from its start on are lost, and a `LogReplacedError` if the log ends before it.
   *
   * @returns `undefined` if there is nothing to append
   */
  async decide<T = unknown>(
    stream: string,
    decision: (entries: Entry<T>[]) => Decision | Promise<Decision>,
    options: CallOptions | DecideOptions = {},
  ): Promise<Appended | undefined> {
    known.check(options, known.DECIDE);
    const start = { [stream]: (options as DecideOptions).start ?? 0 };
    return this.decideAll<T>([requireStream(stream)], async (entries) => ({ [stream]: await decision(entries[stream] ?? []) }), { ...options, start });
  }

  /** As `decide`, for up to 64 streams. `decision` gets the entries of each, and returns values as for `appendAll`. */
  async decideAll<T = unknown>(streams: readonly string[], decision: DecisionOfAll<T>, options: DecideAllOptions = {}): Promise<Appended | undefined> {
    known.check(options, known.DECIDE);
    return new Decider<T>(this.#calls, streams, options).run(decision, this.#queue, this.#decisions);
  }

  /** Erases the messages of one stream. This cannot be undone. */
  async erase(stream: string, options: EraseOptions = {}): Promise<Erased> {
    known.check(options, known.ERASE);
    if (String(stream).includes('*')) throw new TypeError(`erase takes the name of one stream, not "${stream}"; for a prefix, call erasePrefix`);
    return this.#erase({ streams: stream }, options);
  }

  /** As `erase`, for all streams whose names start with a prefix, such as `mail-`. */
  async erasePrefix(prefix: string, options: EraseOptions = {}): Promise<Erased> {
    known.check(options, known.ERASE);
    if (typeof prefix !== 'string' || prefix === '' || prefix.includes('*')) {
      throw new TypeError(`erasePrefix takes the beginning of names, not empty and without a *, such as "mail-"; not "${prefix}"`);
    }
    return this.#erase({ streams: `${prefix}*` }, options);
  }

  /** Erases one message. */
  async eraseEntry(offset: number, options: Omit<EraseOptions, 'until'> = {}): Promise<Erased> {
    known.check(options, known.ERASE_ENTRY);
    return this.#erase({ offset }, options);
  }

  async #erase(selection: object, { reason = '', until, signal, timeoutMs }: EraseOptions): Promise<Erased> {
    const body = JSON.stringify({ ...selection, reason, until: until?.toISOString() });
    const send = (deadline: number) => this.#calls.nodes.call<Erased>({ path: 'v1/erase', deadline, body, signal });
    const { offset, before } = (await this.#queue.erase({ signal, timeoutMs }, this.#calls.limits(timeoutMs), send)).body;
    return { offset, before };
  }

  /** Yields the streams whose names start with a prefix, in the order of their names, as one node knows them. */
  async *streams(prefix = '', options: CallOptions = {}): AsyncGenerator<StreamInfo, void> {
    known.check(options, known.CALL);
    const { signal, timeoutMs } = options;
    for (let after: string | undefined = ''; after !== undefined; ) {
      const path: string = `v1/streams?${new URLSearchParams({ prefix, after, limit: String(PAGE_ENTRIES) })}`;
      const { streams } = (await this.#calls.nodes.call<{ streams: StreamInfo[] }>({ path, deadline: this.#calls.deadline(timeoutMs), signal })).body;
      yield* streams;
      after = streams[PAGE_ENTRIES - 1]?.name;
    }
  }

  /** Says for each running consumer of this client why it is held up, if it is. Sends no request. */
  consumerFailures(): Record<string, string> {
    return Object.assign({}, ...[...this.#consumers.keys()].map((consumer) => consumer.failure()));
  }

  /**
   * Calls the handler for each entry, in order and at least once. If the handler throws, the entry is repeated.
   * Of all instances with one name, one is active.
   *
   * @returns settles after an abort, once the name is released
   */
  async consume<T = unknown>(name: string, streams: string, handler: (entry: Delivery<T>) => unknown, options: ConsumeOptions = {}): Promise<void> {
    known.check(options, known.CONSUME);
    if (/GeneratorFunction/.test(Object.prototype.toString.call(handler))) throw new TypeError('A handler must not be a generator');
    const consumer = new Consumer(this.#calls, name, streams, handler as (entry: Delivery) => unknown, options);
    const run = consumer.run().finally(() => this.#consumers.delete(consumer));
    this.#consumers.set(consumer, run);
    await run;
  }

  /** Finishes the waiting appends and erasures, and closes the connections. Abort consumers first, so that they can release their names. */
  async close(): Promise<void> {
    for (const [consumer, run] of this.#consumers) if (consumer.isEnding) await run.catch(() => undefined);
    if (this.#queue.order.hasErasures) await this.#queue.order.turn(); // a closed client would not send them
    this.#calls.nodes.isClosed = true;
    await this.#queue.finished();
    this.#calls.nodes.close();
  }
}

function shown(options: FollowOptions): Query {
  return { erased: 'show', erasures: options.erasures ? 'show' : undefined, ...selected(options) };
}
