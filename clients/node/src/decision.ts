// Reads streams, lets a function decide, and appends its values unless a stream has changed meanwhile.

import type { AppendQueue } from './appends.js';
import { type Calls, requireStream } from './calls.js';
import type { DecisionQueue, Timed } from './decision-queue.js';
import type { Entry } from './entry.js';
import { ConflictError, ErasedError, LogReplacedError } from './errors.js';
import type { Appended, DecideAllOptions } from './options.js';
import { now, pause } from './time.js';
import { membersOf } from './values.js';
import { Witness } from './witness.js';

type Decided = Record<string, readonly unknown[] | null | undefined> | null | undefined;

/** Gets the entries of each stream, and returns the values for each stream. */
export type DecisionOfAll<T> = (entries: Record<string, Entry<T>[]>) => Decided | Promise<Decided>;

/** One call of `decide` or `decideAll`. */
export class Decider<T> {
  readonly #streams: Map<string, { entries: Entry<T>[]; next: number }>;
  readonly #deadline: number;
  readonly #witness = new Witness();

  constructor(
    private readonly calls: Calls,
    streams: readonly string[],
    private readonly options: DecideAllOptions,
  ) {
    const start = new Map(membersOf(options.start ?? {}, 'start', "{ 'order-17': 1200 }"));
    if (!Array.isArray(streams) || streams.length === 0 || [...start.keys()].some((stream) => !streams.includes(stream))) {
      throw new TypeError('Expected an array of streams, and as start an object with an offset for some of these');
    }
    // From 0, a node refuses a trimmed stream.
    this.#streams = new Map(streams.map((stream) => [requireStream(stream), { entries: [], next: start.get(stream) ?? 0 }]));
    this.#deadline = calls.deadline(options.timeoutMs);
  }

  async run(decision: DecisionOfAll<T>, queue: AppendQueue, decisions: DecisionQueue): Promise<Appended | undefined> {
    const { signal } = this.options;
    await queue.order.turnToSend({ signal, timeoutMs: this.#deadline - now() });
    return decisions.inTurn([...this.#streams.keys()], this.#deadline, signal, (timed) => this.#decideUntilStored(decision, queue, timed));
  }

  async #decideUntilStored(decision: DecisionOfAll<T>, queue: AppendQueue, timed: Timed): Promise<Appended | undefined> {
    const { signal } = this.options;
    for (let conflicts = 1; ; conflicts++) {
      const end = await this.#read();
      const copies = Object.fromEntries([...this.#streams].map(([stream, { entries }]) => [stream, [...entries]]));
      const decided = (await timed(() => decision(copies))) ?? {};
      if (Array.isArray(decided) && decided.length > 0) throw new TypeError('Expected an array of values for each stream, not one array');
      const values = membersOf(decided, 'A decision', "{ 'order-17': [value] }").flatMap(([stream, some]) => (some === null || some === undefined || some.length === 0 ? [] : [[stream, some] as const]));
      if (values.length === 0) return undefined;
      const expect = Object.fromEntries([...this.#streams.keys()].map((stream) => [stream, end]));
      try {
        return await queue.add(this.calls.encode(Object.fromEntries(values), { expect, signal, timeoutMs: this.#deadline - now() }, this.#witness));
      } catch (error) {
        if (!(error instanceof ConflictError)) throw error;
        await pause(Math.random() * Math.min(200, 5 * conflicts), signal);
        if (now() >= this.#deadline) throw error;
      }
    }
  }

  /** Adds the new entries. All streams end at the same offset, so the function never sees half of an atomic append. */
  async #read(): Promise<number> {
    let end: number | undefined;
    for (const [stream, known] of this.#streams) {
      while (end === undefined || known.next < end) {
        const page = await this.calls.page<T>(stream, this.#witness, { from: known.next }, this.options.signal, this.#deadline);
        if (page.erased && !this.options.acceptErased) {
          throw new ErasedError(`${stream} has erased entries, so its state is unknown; acceptErased decides without them`, 'erased');
        }
        const until: number = (end ??= this.#dependOn(page.committed));
        known.entries.push(...page.entries.filter(({ offset }) => offset < until));
        known.next = Math.max(known.next, Math.min(page.next, until));
      }
    }
    return end ?? 0;
  }

  /** A snapshot from beyond the end of the log has events that the log has lost. */
  #dependOn(end: number): number {
    const start = Math.max(...[...this.#streams.values()].map(({ next }) => next));
    if (start > end) {
      const why = `The decision starts at offset ${start}, but the log ends at ${end}: it was restored or replaced; discard the snapshot`;
      throw new LogReplacedError(why, 'log-replaced', 409, end, start);
    }
    this.#witness.end = end;
    return end;
  }
}
