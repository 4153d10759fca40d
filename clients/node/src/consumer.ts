// One instance of a consumer. docs/internals/positions.md has the rules, and the format of a position.

import { randomBytes, randomUUID } from 'node:crypto';
import { hostname } from 'node:os';
import { AppendQueue } from './appends.js';
import { type Calls, type Page, PAGE_ENTRIES, pathOf, POLL_MS, type Query } from './calls.js';
import { Delivery, Entry } from './entry.js';
import {
  ConflictError,
  HandlerUnavailableError,
  HopelessError,
  LogReplacedError,
  OutcomeUnknownError,
  RefusedError,
  TrimmedError,
  UnavailableError,
} from './errors.js';
import { Warnings } from './nodes.js';
import type { ConsumeOptions } from './options.js';
import { type Changes, type Deletion, type Failing, HOLD, isRetrying, MAX_LEASE_MS, parse, type Position, pruned, recordsDone } from './position.js';
import { backoffMs, clearInterval, now, pause, setInterval } from './time.js';
import { Witness } from './witness.js';

/** A position that saves much of the handler's time does not wait for its period. Each entry counts as some work. */
const MUCH_WORK_MS = 1_000;
const ENTRY_WORK_MS = 10;
const MIN_PERIOD_MS = 1_000;

/** The log stores the key with each position, where a UUID would be a sixth of the bytes. */
const KEY_BYTES = 9;

const REFRESH_MS = 3_600_000;
const REQUEST_MS = 10_000;
const RELEASE_MS = 5_000;

/** A handler counts as held up after so many leases; by default that is a minute. */
const HANGING_LEASES = 4;
const HEAD_START_MS = 500;
const MAX_SUSPECTS = 1_000;
const MAX_COPIED_CHARACTERS = 100_000;
const MAX_ERROR_CHARACTERS = 1_000;
const FATAL = 'the instance ended or fell silent while it handled the entry';

/** An entry that was read longer ago may be erased by now. */
const FRESH_MS = 500;
const MIN_PAGE_ENTRIES = 16;

export class Consumer {
  readonly #own: string;
  readonly #failed: string;
  readonly #self = `${hostname().replace(/[^!-~]/g, '_').slice(0, 250)}/${process.pid}/${randomUUID().slice(24)}`;
  readonly #attempts: number;
  readonly #leaseMs: number;
  readonly #periodMs: number;
  readonly #pauseAfter: number;
  readonly #isFromEnd: boolean;
  readonly #hasErasures: boolean;
  readonly #signal: AbortSignal | undefined;
  readonly #warnings: Warnings;
  /** Its own, so that the renewal of a lease waits behind no other append. */
  readonly #queue: AppendQueue;
  #serial = 0;

  readonly #witness = new Witness();
  /** The position's stream has no known entry from this offset on. */
  #expected = 0;
  /** Absent before the first position in this log. */
  #stored: Position | undefined;
  /** The next one to store. */
  #position: Position;
  /** When this instance sent the stored position; its lease starts then. */
  #sentAt = -Infinity;
  /** When it last looked for the position of another writer. */
  #watchedAt = -Infinity;
  /** Of the handler, since the stored position. */
  #workMs = 0;
  /** The time that the stored position has added to the lease. */
  #graceMs = 0;
  /** The entry that the handler has. */
  #call: { offset: number; since: number } | undefined;
  /** The handler may have had entries below this offset. */
  #handledEnd = 0;
  #hasProgress = false;
  /** So many entries below `#suspectEnd` may have ended the previous owner. */
  #suspects = 0;
  #suspectEnd = 0;
  /** By the offset of the failing entry. */
  #errors: Record<number, string> = {};
  #pageEntries = PAGE_ENTRIES;
  /** The offsets that this instance has handled, but could not store. */
  #unstored: { generation: number; from: number; until: number } | undefined;

  constructor(
    private readonly calls: Calls,
    private readonly name: string,
    private readonly streams: string,
    private readonly handler: (entry: Delivery) => unknown,
    { attempts = Infinity, leaseMs = 15_000, positionPeriodMs = 7_000, pauseAfter = Infinity, start = 'oldest', erasures = false, signal }: ConsumeOptions,
  ) {
    if (!/^[\w.~:-]{1,191}$/.test(name)) {
      throw new TypeError(`Invalid name of a consumer "${name}": expected 1 to 191 of the characters A-Z a-z 0-9 - _ . ~ :`);
    }
    this.#own = `consumer:${name}`;
    this.#failed = `failed:${name}`;
    if (streams === this.#own || streams === this.#failed) throw new TypeError(`Consumer ${name} cannot read its own stream ${streams}`);
    if (typeof handler !== 'function') throw new TypeError('A consumer needs a name, its streams and a handler');
    if (!(attempts >= 1 && leaseMs >= 1_000 && leaseMs <= 3_600_000)) {
      throw new RangeError('attempts must be at least 1, and leaseMs from 1,000 to 3,600,000');
    }
    if (!(pauseAfter >= 1 && ['oldest', 'end'].includes(start))) throw new RangeError("pauseAfter must be at least 1, and start 'oldest' or 'end'");
    if (!(positionPeriodMs >= 1_000 && positionPeriodMs <= 30_000)) throw new RangeError('positionPeriodMs must be from 1,000 to 30,000');
    pathOf(streams);
    this.#pauseAfter = pauseAfter;
    this.#isFromEnd = start === 'end';
    this.#hasErasures = erasures;
    this.#attempts = Math.floor(attempts);
    this.#leaseMs = Math.round(leaseMs);
    this.#periodMs = positionPeriodMs;
    this.#signal = signal;
    this.#warnings = new Warnings(`Consumer ${name}`, calls.warn);
    this.#position = { streams, next: 0 };
    this.#queue = new AppendQueue(calls.nodes, undefined, this.#witness);
  }

  async run(): Promise<void> {
    try {
      while (!this.#isStopped()) await this.#turn();
    } finally {
      if (this.#stored?.owner === this.#self) {
        const released = { owner: '', leaseMs: 0, serial: 0, aware: '', attempts: 0, waiting: '' };
        await this.#store(released, undefined, RELEASE_MS).catch(() => undefined); // the lease ends anyway
      }
    }
  }

  /** Only the release of the name is left. A running handler may itself be waiting for the close. */
  get isEnding(): boolean {
    return this.#signal?.aborted === true && !this.#call;
  }

  /** Why it is held up, under its name; empty if it is not. */
  failure(): Record<string, string> {
    const isFailing = this.#stored?.owner === this.#self && Boolean(this.#position.failing?.length);
    const callMs = this.#call ? now() - this.#call.since : 0;
    const hang = callMs > HANGING_LEASES * this.#leaseMs && `the handler of offset ${this.#call?.offset} has not returned for ${Math.round(callMs / 1_000)} s`;
    const why = this.#warnings.failure || hang || Object.entries(isFailing ? this.#errors : {}).map(([offset, error]) => `the entry at offset ${offset} fails: ${error}`).join();
    return why ? { [this.name]: why } : {};
  }

  #isStopped(): boolean {
    return this.#signal?.aborted === true || this.calls.nodes.isClosed;
  }

  /** From a read of the position until anything unexpected happens. */
  async #turn(): Promise<void> {
    try {
      const last = await this.#load();
      if (!last) return;
      await this.#standBy(last);
      await this.#takeOver();
      while (!this.#isStopped()) await (isRetrying(this.#position) ? this.#retry() : this.#work());
    } catch (error) {
      if (error instanceof ConflictError || this.#isStopped()) return;
      if (error instanceof LogReplacedError) {
        this.#warnOfLoss(error.lostFrom);
        this.#witness.forget();
        [this.#stored, this.#unstored] = [undefined, undefined];
        return;
      }
      const isLateToken = error instanceof RefusedError && error.status === 401 && this.#witness.history.logId !== '';
      const mayPass = error instanceof UnavailableError || error instanceof OutcomeUnknownError || isLateToken;
      if (!mayPass || error instanceof HopelessError) throw error;
      this.#warnings.failing(error.message);
      await pause(1_000, this.#signal);
    }
  }

  /** The loss of later entries, such as its own positions, is no news to the handler. */
  #warnOfLoss(fork: number | undefined): void {
    const passed = this.#handledEnd;
    this.#handledEnd = 0;
    if (fork === undefined) this.#warnings.say('starts over at the position in the log: the log was rolled back or replaced');
    else if (fork < passed) this.#warnings.say(`starts over at its position in the log, which has lost the entries from offset ${fork} to before ${passed}`);
  }

  // --- positions

  async #page(streams: string, query: Query): Promise<Page> {
    const erasures = this.#hasErasures && streams === this.streams ? 'show' : undefined;
    const page = await this.calls.page(streams, this.#witness, { ...query, erasures }, this.#signal, this.calls.deadline(REQUEST_MS));
    if (!this.#position.waiting) this.#warnings.working();
    return page;
  }

  /** @returns the read of the position; nothing while a command is changing it */
  async #load(): Promise<Page | undefined> {
    const last = await this.#page(this.#own, { from: 'last' });
    this.#expected = last.next;
    let read: Position | Deletion;
    try {
      read = last.entries[0] ? parse(last.entries[0].offset, last.entries[0].message) : { deleted: true };
    } catch (error) {
      if ((error as Error).message !== HOLD) throw this.#unusable(`has no valid position (${(error as Error).message})`);
      this.#warnings.failing('a command is changing its position; if that command has failed, repeat it');
      await pause(500, this.#signal);
      return undefined;
    }
    if ('deleted' in read && this.#stored && last.entries[0]) {
      this.#stored = undefined;
      throw new RefusedError(`Consumer ${this.name} was deleted`, 'deleted');
    }
    const found = 'deleted' in read ? (this.#stored ? this.#position : this.#firstPosition(read, last)) : read;
    if (found.streams !== this.streams) throw this.#unusable(`has a position in ${found.streams}, not in ${this.streams}`);

    // A copy of this instance's own position is no reason to repeat the entries behind it. Neither is a take-over:
    // instances whose handler outlasts the lease would pass that entry to each other for ever.
    const isSame = this.#stored && found.owner === this.#self && found.generation === this.#position.generation;
    if (this.#stored?.owner === this.#self) this.#unstored = { generation: this.#position.generation ?? 0, from: this.#stored.next, until: this.#position.next };
    const { generation, from = 0, until = 0 } = this.#unstored ?? {};
    if (!found.owner || (found.generation ?? 0) !== generation || found.next < from || found.next >= until) this.#unstored = undefined;
    const next = this.#unstored?.until ?? (isSame ? Math.max(found.next, this.#position.next) : found.next);
    const attempts = next > found.next ? 0 : found.attempts;
    this.#position = { ...found, next, attempts, waiting: '', failing: isSame && next === found.next ? found.failing : [] };
    this.#stored = found;
    if (!isSame) this.#handledEnd = next;
    return last;
  }

  /** Where a consumer without a position begins. One whose position was erased is not new. */
  #firstPosition({ generation = 0, retried }: Deletion, { start, committed, erased }: Page): Position {
    const isAtEnd = this.#isFromEnd && !erased;
    if (isAtEnd) this.#warnings.say(`has no position, and begins at the end of the log, at offset ${committed}`);
    else if (erased || start > 0) this.#warnings.say(`has no position, and the log starts at offset ${start}`);
    return { streams: this.streams, next: isAtEnd ? committed : start, generation, retried };
  }

  #unusable(why: string): RefusedError {
    const rewind = `replicated-log consumers rewind ${this.name} --streams '${this.streams}' --to OFFSET`;
    return new RefusedError(`Consumer ${this.name} ${why}; use another name, or run: ${rewind}`, 'invalid-position');
  }

  /** Stores the position with these changes, behind the record of a failed entry. A failure changes nothing. */
  async #store(changes: Changes = {}, record?: object, timeoutMs = REQUEST_MS): Promise<void> {
    const graceMs = record ? 0 : this.#nextGraceMs();
    const own = { owner: this.#self, leaseMs: Math.min(MAX_LEASE_MS, this.#leaseMs + graceMs), serial: ++this.#serial, aware: this.#self, erasures: this.#hasErasures };
    const position = pruned({ ...this.#position, ...own, ...changes });
    // The primary keeps errors only in memory.
    if (position.failing && position.owner) await this.calls.nodes.tell(`v1/consumers/${this.name}/errors`, this.#errors);
    const values = { ...(record && { [this.#failed]: [record] }), [this.#own]: [position] };
    const sentAt = now();
    const key = randomBytes(KEY_BYTES).toString('base64url');
    const { offset, count } = await this.#queue.add(this.calls.encode(values, { key, expect: { [this.#own]: this.#expected }, timeoutMs }, this.#witness));
    [this.#expected, this.#sentAt, this.#graceMs] = [offset + count, sentAt, graceMs];
    [this.#stored, this.#position, this.#hasProgress, this.#workMs] = [position, { ...position }, false, 0];
  }

  /** Little work delays the next position. A standby sees unread entries meanwhile, so the lease grows by that delay. */
  #nextGraceMs(): number {
    const hasLittleWork = this.#workMs > 0 && this.#workMs < (now() - this.#sentAt) / 2;
    return hasLittleWork ? Math.max(0, Math.round(Math.min(this.#periodMs, this.#leaseMs / 2)) - MIN_PERIOD_MS) : 0;
  }

  #progressDueAt(): number {
    const hasTrouble = this.#stored?.failing || this.#stored?.waiting || isRetrying(this.#stored ?? {});
    return this.#sentAt + (hasTrouble || this.#workMs >= MUCH_WORK_MS ? 0 : this.#graceMs) + Math.min(MIN_PERIOD_MS, this.#leaseMs / 2);
  }

  #isRenewalDue(): boolean {
    return now() >= this.#sentAt + this.#graceMs + this.#leaseMs / 3;
  }

  /** Waits, and ends the turn if another writer stores a position. */
  async #watch(waitMs: number): Promise<void> {
    this.#watchedAt = now();
    const page = await unlessTrimmed(this.#page(this.#own, { from: this.#expected, limit: 1, waitMs: Math.ceil(waitMs) }));
    if (page instanceof TrimmedError || page.entries.length > 0) throw new ConflictError('The position has changed', 'end-moved');
  }

  // --- ownership

  /** Returns once this instance may take over. Only time in which the owner has work, and the log answers, counts. */
  async #standBy(last: Page): Promise<void> {
    const { owner, leaseMs = 0, waiting } = this.#stored ?? {};
    const storedMs = last.entries[0]?.timestamp;
    if (owner !== this.#self) this.#suspects = 0;
    if (!owner || owner === this.#self || storedMs === undefined) return;
    const isStale = this.#serial === 0 && Date.now() >= storedMs + 2 * leaseMs;
    const refreshAt = now() + REFRESH_MS;
    let unreadMs: number | undefined;
    for (let from = this.#stored?.next ?? 0; unreadMs === undefined; ) {
      await this.#watch(HEAD_START_MS);
      const page = await unlessTrimmed(this.#page(this.streams, { from, limit: 100 }));
      if (page instanceof TrimmedError || isRetrying(this.#position) || now() >= refreshAt) {
        unreadMs = storedMs;
      } else {
        unreadMs = page.entries.find(({ stream }) => this.#reads(stream))?.timestamp;
        from = page.next;
      }
    }
    const wasIdle = unreadMs >= storedMs + leaseMs;
    const partMs = Math.min(POLL_MS, leaseMs / 6 + 1);
    for (let leftMs = wasIdle || isStale ? HEAD_START_MS : leaseMs; leftMs > 0; leftMs -= partMs) await this.#watch(partMs);
    if (this.#attempts < Infinity && !wasIdle && !waiting) this.#suspects = MAX_SUSPECTS;
  }

  async #takeOver(): Promise<void> {
    const isNew = this.#stored?.owner !== this.#self;
    this.#workMs = 0; // no grace: a person waits for the first progress after a start or an operator's change
    await this.#store({ takeOvers: 0 });
    if (isNew) this.#suspectEnd = this.#expected;
  }

  /** A consumer reads the streams of consumers only if it asks for them, and never its own. */
  #reads(stream: string): boolean {
    const isAsked = ['consumer:', 'failed:'].every((kind) => !stream.startsWith(kind) || this.streams.startsWith(kind));
    return isAsked && stream !== this.#own && stream !== this.#failed;
  }

  // --- entries

  /** Handles one page. */
  async #work(): Promise<void> {
    const from = this.#position.next;
    const waitMs = this.#hasProgress ? Math.max(0, Math.min(POLL_MS, Math.ceil(this.#progressDueAt() - now()))) : POLL_MS;
    const page = await unlessTrimmed(this.#page(this.streams, { from, limit: this.#pageEntries, waitMs }));
    // From 0, a node is silent about a stream that it has forgotten.
    if (page instanceof TrimmedError || (from === 0 && page.start > 0)) return this.#passTrim({ next: page.start }, page.start);
    const staleAt = now() + FRESH_MS;
    this.#pageEntries = Math.min(PAGE_ENTRIES, 2 * this.#pageEntries);
    for (const [count, entry] of page.entries.entries()) {
      this.#position.next = entry.offset;
      if (count > 0 && now() > staleAt) {
        this.#pageEntries = Math.max(MIN_PAGE_ENTRIES, count);
        return;
      }
      if (this.#position.aside?.includes(entry.offset)) this.#hasProgress = true;
      else if (this.#reads(entry.stream)) await this.#handle(entry, entry.offset, this.#position.generation ?? 0, { next: entry.offset + 1 });
    }
    this.#position.next = page.next;
    if (now() >= (this.#hasProgress ? this.#progressDueAt() : this.#sentAt + REFRESH_MS)) await this.#store({ attempts: 0 });
    else if (now() >= Math.max(this.#sentAt, this.#watchedAt) + MIN_PERIOD_MS) await this.#watch(0);
  }

  async #passTrim(passed: Changes, start: number): Promise<void> {
    this.#warnings.say(`may have lost entries below offset ${start}: the log was trimmed`);
    await this.#store({ ...passed, lostBelow: start, attempts: 0 });
  }

  /** Handles one page of the failed entries that an operator has asked for, or one chosen entry. */
  async #retry(): Promise<void> {
    const { retried = 0, retryUntil = 0, retryOnly: [chosen = 0] = [] } = this.#position;
    if (retryUntil > 0 && retried >= retryUntil) return this.#store({ retryUntil: 0, attempts: 0 });
    const [from, until] = retryUntil > 0 ? [retried, retryUntil] : [chosen, chosen + 1];
    const page = await unlessTrimmed(this.#page(this.#failed, { from, limit: Math.min(PAGE_ENTRIES, until - from) }));
    if (page instanceof TrimmedError) return this.#passTrim(recordsDone(this.#position, page.start), page.start);
    for (const record of page.entries.filter(({ offset }) => offset < until && !this.#position.closed?.includes(offset))) {
      Object.assign(this.#position, recordsDone(this.#position, record.offset));
      const passed = { ...recordsDone(this.#position, record.offset + 1), failed: Math.max(0, (this.#position.failed ?? 0) - 1) };
      const entry = await this.#original(record);
      if (entry) await this.#handle(entry, record.offset, -record.offset, passed);
      else Object.assign(this.#position, passed);
    }
    Object.assign(this.#position, recordsDone(this.#position, Math.min(until, page.next)));
    this.#hasProgress = true;
  }

  /** The entry that a record names; its copy after a trim; nothing if it is erased or lost. */
  async #original(record: Entry): Promise<Entry | undefined> {
    const { stream, offset, message } = Object(record.data) as Record<string, unknown>;
    if (typeof stream !== 'string' || typeof offset !== 'number') return undefined;
    const entry = await unlessTrimmed(this.#reread(stream, offset));
    if (!(entry instanceof TrimmedError)) return entry;
    if (typeof message === 'string') return new Entry(this.#witness.history.originOf(offset), { stream, offset, message, timestamp: record.timestamp });
    this.#position.lostBelow = Math.max(this.#position.lostBelow ?? 0, record.offset + 1);
    return undefined;
  }

  async #reread(stream: string, offset: number): Promise<Entry | undefined> {
    const page = await this.#page(stream, { from: offset, limit: 1 });
    if (page.start > offset) throw new TrimmedError('The entry is trimmed', page.start);
    return page.entries.find((entry) => entry.offset === offset);
  }

  /** Repeats an entry until it is handled, set aside or erased. `passed` are the position's members behind it. */
  async #handle(entry: Entry, place: number, generation: number, passed: Changes): Promise<void> {
    const isSuspect = this.#suspects > 0 && place < this.#suspectEnd;
    const isFirstSuspect = isSuspect && this.#suspects === MAX_SUSPECTS;
    const isRetried = generation < 0;
    const isKept = entry.erasure && this.#hasErasures; // set aside, it would leave its copies
    const limit = isKept ? Infinity : isRetried && this.#attempts === Infinity ? 1 : this.#attempts; // a retry must not stop the consumer
    const failing = { offset: entry.offset, ...(isRetried && { record: place }) };
    let failures = isFirstSuspect ? this.#stored?.attempts || Math.min(1, limit - 1) : isRetried ? 0 : this.#failuresSoFar(entry.offset);
    if (isFirstSuspect && this.#stored?.attempts) this.#noteFailing({ ...failing, attempts: failures }, FATAL);
    this.#suspects = isSuspect ? this.#suspects - 1 : 0;

    let why = FATAL;
    for (let outages = 0; ; ) {
      const inARow = this.#position.inARow ?? 0;
      const isCounted = !isRetried && this.#pauseAfter < Infinity;
      if (failures >= limit) return this.#setAside(entry, failures, why, isCounted ? { ...passed, inARow: inARow + 1 } : passed);
      this.#requireRunning();
      // The next owner counts these attempts if the entry ends this process.
      this.#position.attempts = isSuspect ? Math.max(2, failures + 1) : 0;
      const isDue = this.#hasProgress && now() >= this.#progressDueAt();
      if (isSuspect || this.#stored?.attempts || isDue || this.#isRenewalDue()) await this.#store();
      const failure = await this.#deliver(new Delivery(entry, generation, failures + 1), isRetried ? passed : { ...passed, inARow: 0 });
      if (!failure) return;
      this.#requireRunning();
      let outage = outageIn(failure.error);
      if (!outage) {
        outage = isCounted && inARow >= this.#pauseAfter ? `${inARow} entries in a row were set aside, and the next one fails too` : '';
        [failures, why] = [failures + (outage ? 0 : 1), String(failure.error)];
        this.#noteFailing({ ...failing, attempts: failures }, why);
      }
      if (outage) {
        this.#warnings.failing(`its handler is unavailable: ${outage}`);
        await this.#wait(backoffMs(250, 5_000, outages++), outage);
      } else {
        this.#warnings.say(`has failed in attempt ${failures} at offset ${entry.offset}: ${(failure.error as Error | undefined)?.stack ?? why}`);
        await this.#wait(failures >= limit ? 0 : backoffMs(1_000, 60_000, failures - 1), '');
      }
      if (!isKept && !(await unlessTrimmed(this.#reread(entry.stream, entry.offset)))) return this.#pass(passed);
    }
  }

  /** An operator's change of another entry ends the turn, and must not restart the count. */
  #failuresSoFar(offset: number): number {
    const listed = this.#position.failing?.[0];
    return listed?.offset === offset && !listed.record && Number.isInteger(listed.attempts) ? Math.min(listed.attempts, this.#attempts - 1) : 0;
  }

  #noteFailing(failing: Failing, error: string): void {
    this.#position.failing = [failing];
    this.#errors = { [failing.offset]: printable(error, MAX_ERROR_CHARACTERS) };
  }

  #requireRunning(): void {
    if (this.#isStopped()) throw new UnavailableError('The consumer stops');
  }

  #pass(passed: Changes): void {
    Object.assign(this.#position, passed, { attempts: 0, waiting: '', failing: [] });
    this.#hasProgress = true;
  }

  /** Renews the lease beside the handler. */
  async #deliver(delivery: Delivery, passed: Changes): Promise<{ error: unknown } | undefined> {
    let renewals = Promise.resolve();
    const timer = setInterval(() => {
      renewals = renewals.then(() => (this.#isRenewalDue() ? this.#store() : undefined));
      renewals.catch(() => clearInterval(timer));
    }, this.#leaseMs / 6);
    let failure: { error: unknown } | undefined;
    const since = now();
    this.#call = { offset: delivery.offset, since };
    this.#handledEnd = Math.max(this.#handledEnd, delivery.offset + 1);
    try {
      await this.handler(delivery);
    } catch (error) {
      failure = { error };
    }
    this.#call = undefined;
    clearInterval(timer);
    await renewals.finally(() => failure ?? this.#pass(passed));
    this.#workMs += Math.max(ENTRY_WORK_MS, now() - since);
    const silenceMs = now() - this.#sentAt;
    if (silenceMs > this.#leaseMs + this.#graceMs) {
      this.#warnings.say(`could not renew its lease for ${Math.round(silenceMs / 1_000)} s: the handler of offset ${delivery.offset} has blocked the event loop, `
        + 'and another instance may repeat that entry. Move the work to a worker thread, or raise leaseMs');
    }
    return failure;
  }

  /** Keeps the lease, and tells operators of a failure or an outage. */
  async #wait(ms: number, outage: string): Promise<void> {
    for (const end = now() + ms; now() < end; ) {
      const isTold = (this.#stored?.waiting ?? '') === outage && this.#stored?.failing?.[0] === this.#position.failing?.[0];
      if (!isTold || this.#isRenewalDue()) await this.#store({ waiting: outage });
      await this.#watch(Math.max(1, Math.min(POLL_MS, this.#leaseMs / 6, end - now())));
    }
  }

  async #setAside({ stream, offset, message }: Entry, attempts: number, why: string, passed: Changes): Promise<void> {
    // The stream and the offset come first, because the log finds the record by them when the entry is erased.
    const record = { stream, offset, attempts, error: printable(why, MAX_ERROR_CHARACTERS) };
    const changes = { ...passed, failed: (passed.failed ?? this.#position.failed ?? 0) + 1, attempts: 0, waiting: '', failing: [] };
    this.#warnings.say(`sets the entry at offset ${offset} aside in ${this.#failed}`);
    try {
      await this.#store(changes, message.length <= MAX_COPIED_CHARACTERS ? { ...record, message } : record);
    } catch (error) {
      if (!(error instanceof RefusedError) || ![400, 413].includes(error.status)) throw error;
      await this.#store(changes, record); // the log has a lower limit for messages
    }
  }
}

async function unlessTrimmed<T>(read: Promise<T>): Promise<T | TrimmedError> {
  try {
    return await read;
  } catch (error) {
    if (error instanceof TrimmedError) return error;
    throw error;
  }
}

/** The reason of a `HandlerUnavailableError`, also if that is the cause of the error; otherwise nothing. */
function outageIn(error: unknown, depth = 20): string {
  const { message, cause } = Object(error) as Partial<Error>;
  if (error instanceof HandlerUnavailableError) return printable(message ?? '', 300) || 'it is unavailable';
  return cause && depth > 0 ? outageIn(cause, depth - 1) : '';
}

function printable(text: string, length: number): string {
  return text.slice(0, length).replace(/[\p{C}\p{Zl}\p{Zp}]+/gu, ' ').trim();
}
