import { UnavailableError } from './errors.js';
import { clearTimeout, MAX_TIMER_MS, now, pause, setTimeout } from './time.js';

/**
 * The conditions of an append keep a decision correct, so a turn may lapse. Then a slow function, or one that waits for another
 * decision, holds up the others only briefly. Waiting for the log does not count, because conflicts would make a slow log slower.
 */
const TURN_MS = 1_000;

/** Calls the function of a decision, and ends its turn if that takes too long. */
export type Timed = <R>(call: () => R) => Promise<Awaited<R>>;

/**
 * Lets a client's decisions on a stream run one after the other. Of those that ran at once, all but one would meet a conflict.
 * A decision queues for all its streams in one step, so no two can wait for each other.
 */
export class DecisionQueue {
  /** By stream: settles when the turns of its last queued decision and of all before it are over. */
  readonly #last = new Map<string, Promise<void>>();

  async inTurn<T>(streams: readonly string[], deadline: number, signal: AbortSignal | undefined, decide: (timed: Timed) => Promise<T>): Promise<T> {
    const earlier = streams.flatMap((stream) => this.#last.get(stream) ?? []);
    const begun = new AbortController();
    const ended = Promise.withResolvers<void>();
    const timed = async <R>(call: () => R): Promise<Awaited<R>> => {
      const lapse = setTimeout(ended.resolve, TURN_MS);
      try {
        return await call();
      } finally {
        clearTimeout(lapse);
      }
    };
    const over: Promise<void> = Promise.all(earlier).then(async () => {
      begun.abort();
      await ended.promise;
      for (const stream of streams) if (this.#last.get(stream) === over) this.#last.delete(stream);
    });
    for (const stream of streams) this.#last.set(stream, over);
    try {
      if (earlier.length > 0) {
        await pause(Math.min(MAX_TIMER_MS, deadline - now()), signal ? AbortSignal.any([signal, begun.signal]) : begun.signal);
        signal?.throwIfAborted();
        if (!begun.signal.aborted) throw new UnavailableError("Timed out behind this client's earlier decisions on the same streams");
      }
      return await decide(timed);
    } finally {
      ended.resolve();
    }
  }
}
