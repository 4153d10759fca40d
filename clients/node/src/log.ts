import { Calls, PAGE_ENTRIES, POLL_MS, requireStream, selected, type Page, type Query } from './calls.js';
import { Consumer } from './consumer.js';
import type { Delivery, Entry } from './entry.js';
import { ConflictError, ErasedError, HopelessError, TrimmedError, UnavailableError } from './errors.js';
import { pause, Warnings } from './nodes.js';
import type { AppendOptions, Appended, CallOptions, ConsumeOptions, FollowOptions, LogOptions, NewestOptions, ReadOptions } from './options.js';

type Decision = readonly unknown[] | null | undefined;

/** The variables of the program `replicated-log`. An empty one counts as absent. */
export function optionsFromEnv(): LogOptions {
  const { REPLICATEDLOG_CACERT, REPLICATEDLOG_TOKEN_FILE, REPLICATEDLOG_TOKEN } = process.env;
  return { caFile: REPLICATEDLOG_CACERT || undefined, tokenFile: REPLICATEDLOG_TOKEN_FILE || undefined, token: REPLICATEDLOG_TOKEN };
}

/** A client of the nodes at some URLs. Make one, and share it. */
export class Log {
  readonly #calls: Calls;

  constructor(urls: string | string[], options: LogOptions = {}) {
    this.#calls = new Calls(urls, options);
  }

  /** Reads REPLICATEDLOG_URL, REPLICATEDLOG_CACERT, and REPLICATEDLOG_TOKEN_FILE or REPLICATEDLOG_TOKEN. */
  static fromEnv(options: LogOptions = {}): Log {
    return new Log(process.env.REPLICATEDLOG_URL || 'http://localhost:8080', { ...optionsFromEnv(), ...options });
  }

  /** Stores a string as it is, and any other value as JSON; once. Appends that you do not await in turn have no order. */
  async append(stream: string, value: unknown, options: AppendOptions = {}): Promise<Appended> {
    return this.appendAll({ [requireStream(stream)]: [value] }, options);
  }

  /** Stores the values of each stream: all of them once, or none. */
  async appendAll(values: Record<string, readonly unknown[]>, options: AppendOptions = {}): Promise<Appended> {
    return this.#calls.append(values, this.#calls.deadline(options.timeoutMs), options);
  }

  /**
   * Yields the entries of a stream, of a prefix like `order-*`, or of the whole log, up to the present end.
   * Throws a `TrimmedError` if entries from the start on are trimmed. An erased entry keeps its place, and its `data` throws.
   */
  async *read<T = unknown>(streams?: string, options: ReadOptions = {}): AsyncGenerator<Entry<T>, void> {
    let page = await this.#firstPage<T>(streams, options);
    const end = page.committed; // or writers could keep the read from ending
    yield* page.entries;
    for (let from = -1; from < page.next && page.next < end; ) {
      from = page.next;
      page = await this.#calls.page(streams, page.logId, { from, until: options.until?.toISOString(), ...shown(options) }, options.signal);
      yield* page.entries;
    }
  }

  #firstPage<T>(streams: string | undefined, options: ReadOptions): Promise<Page<T>> {
    const { start = 0, since, until, logId = '', signal } = options;
    const from = start === 'oldest' ? undefined : start;
    return this.#calls.page(streams, logId, { from, since: since?.toISOString(), until: until?.toISOString(), ...shown(options) }, signal);
  }

  /** Yields entries, the newest first. */
  async *readNewest<T = unknown>(streams?: string, options: NewestOptions = {}): AsyncGenerator<Entry<T>, void> {
    const { limit = Infinity, start, until, signal } = options;
    for (let left = limit, from = start, logId = ''; left > 0; ) {
      const query = { order: 'newest', from, until: until?.toISOString(), limit: Math.min(left, PAGE_ENTRIES), erased: 'show', ...selected(options) };
      const page: Page<T> = await this.#calls.page(streams, logId, query, signal);
      yield* page.entries;
      left -= page.entries.length;
      if (page.trimmed && left > 0) throw new TrimmedError(`The entries before offset ${page.start} are trimmed`, page.start);
      if (!page.more) return;
      ({ next: from, logId } = page);
    }
  }

  /** As `read`, and then yields each new entry. It waits through outages of the log, and ends quietly at an abort. */
  async *follow<T = unknown>(streams?: string, options: FollowOptions = {}): AsyncGenerator<Entry<T>, void> {
    const warnings = new Warnings(`The follower of ${streams ?? 'the log'}`, this.#calls.warn);
    const isStopped = () => options.signal?.aborted || this.#calls.nodes.isClosed;
    let page: Page<T> | undefined;
    while (!isStopped()) {
      try {
        page = await (page
          ? this.#calls.page<T>(streams, page.logId, { from: page.next, waitMs: POLL_MS, ...shown(options) }, options.signal, this.#calls.deadline(10_000))
          : this.#firstPage<T>(streams, options));
      } catch (error) {
        if (isStopped()) return;
        // Only the first page has a deadline, so that a wrong URL is noticed.
        if (!page || !(error instanceof UnavailableError) || error instanceof HopelessError) throw error;
        warnings.failing(error.message);
        continue;
      }
      warnings.working();
      for (const entry of page.entries) if (!isStopped()) yield entry;
    }
  }

  /**
   * Reads a stream, and appends the values that `decision` returns, unless another writer was faster. Then it starts again.
   * Throws a `TrimmedError` or an `ErasedError` if the stream has lost entries.
   *
   * @returns `undefined` if there is nothing to append
   */
  async decide<T = unknown>(
    stream: string,
    decision: (entries: Entry<T>[]) => Decision | Promise<Decision>,
    { signal, timeoutMs }: CallOptions = {},
  ): Promise<Appended | undefined> {
    const deadline = this.#calls.deadline(timeoutMs);
    for (let conflicts = 1; ; conflicts++) {
      const { entries, next, logId } = await this.#whole<T>(requireStream(stream), deadline, signal);
      const values = (await decision(entries)) ?? [];
      if (values.length === 0) return undefined;
      try {
        return await this.#calls.append({ [stream]: values }, deadline, { expect: { [stream]: next }, signal }, logId);
      } catch (error) {
        if (!(error instanceof ConflictError)) throw error;
        await pause(Math.random() * Math.min(200, 5 * conflicts), signal);
        if (performance.now() >= deadline) throw error;
      }
    }
  }

  /** From offset 0, a node refuses a stream that has lost its first entries. */
  async #whole<T>(stream: string, deadline: number, signal?: AbortSignal): Promise<{ entries: Entry<T>[]; next: number; logId: string }> {
    const whole = { entries: [] as Entry<T>[], next: 0, logId: '' };
    for (let end: number | undefined; end === undefined || whole.next < end; ) {
      const page = await this.#calls.page<T>(stream, whole.logId, { from: whole.next }, signal, deadline);
      if (page.erased) throw new ErasedError(`${stream} has erased entries, so its state is unknown`, 'erased');
      end ??= page.committed;
      whole.entries.push(...page.entries);
      ({ next: whole.next, logId: whole.logId } = page);
    }
    return whole;
  }

  /**
   * Calls the handler for each entry, in order and at least once. If the handler throws, the entry is repeated.
   * Of all instances with one name, one is active.
   *
   * @returns settles after an abort, once the name is released
   */
  async consume<T = unknown>(name: string, streams: string, handler: (entry: Delivery<T>) => unknown, options: ConsumeOptions = {}): Promise<void> {
    if (/GeneratorFunction/.test(Object.prototype.toString.call(handler))) throw new TypeError('A handler must not be a generator');
    await new Consumer(this.#calls, name, streams, handler as (entry: Delivery) => unknown, options).run();
  }

  /** Closes the connections. Abort consumers first, so that they can release their names. */
  close(): Promise<void> {
    return this.#calls.nodes.close();
  }
}

function shown(options: FollowOptions): Query {
  return { erased: 'show', erasures: options.erasures ? 'show' : undefined, ...selected(options) };
}
