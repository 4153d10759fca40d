import { UnavailableError } from './errors.js';
import { MAX_TIMER_MS, now, pause } from './time.js';

/**
 * The conditions of an append keep a decision correct, so a turn may lapse. Then a slow function, or one that waits for another
 * decision, holds up the others only briefly.
 */
const TURN_MS = 1_000;

/**
 * Lets a client's decisions on a stream run one after the other. Of those that ran at once, all but one would meet a conflict.
 * A decision queues for all its streams in one step, so no two can wait for each other.
 */
export class DecisionQueue {
  /** By stream: settles when the turns of its last queued decision and of all before it are over. */
  readonly #last = new Map<string, Promise<void>>();

  async inTurn<T>(streams: readonly string[], deadline: number, signal: AbortSignal | undefined, decide: () => Promise<T>): Promise<T> {
    const earlier = streams.flatMap((stream) => this.#last.get(stream) ?? []);
    const [begun, ended] = [new AbortController(), new AbortController()];
    const over: Promise<void> = Promise.all(earlier).then(async () => {
      begun.abort();
      if (!ended.signal.aborted) await pause(TURN_MS, ended.signal);
      for (const stream of streams) if (this.#last.get(stream) === over) this.#last.delete(stream);
    });
    for (const stream of streams) this.#last.set(stream, over);
    try {
      if (earlier.length > 0) {
        await pause(Math.min(MAX_TIMER_MS, deadline - now()), signal ? AbortSignal.any([signal, begun.signal]) : begun.signal);
        signal?.throwIfAborted();
        if (!begun.signal.aborted) throw new UnavailableError("Timed out behind this client's earlier decisions on the same streams");
      }
      return await decide();
    } finally {
      ended.abort();
    }
  }
}
