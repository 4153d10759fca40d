// The order of the calls that change the log.

import { UnavailableError } from './errors.js';
import type { CallOptions } from './options.js';
import { MAX_TIMER_MS, pause } from './time.js';

export const BEHIND_FAILED_ERASURE = 'Not sent: an earlier erasure of this client has had no answer';

/** An erasure waits for the earlier appends, which it must erase, and keeps the later ones back. */
export class CallOrder {
  #next = 0;
  /** All calls below this number have their outcomes. */
  #first = 0;
  readonly #open = new Set<number>();
  readonly #erasures = new Set<number>();
  readonly #waiters = new Map<number, (() => void)[]>();
  #failedErasures = 0;

  /** @returns the number of a new call */
  begin(): number {
    this.#open.add(this.#next);
    return this.#next++;
  }

  end(call: number): void {
    this.#open.delete(call);
    while (this.#first < this.#next && !this.#open.has(this.#first)) {
      this.#waiters.get(++this.#first)?.forEach((wake) => wake());
      this.#waiters.delete(this.#first);
    }
  }

  get hasErasures(): boolean {
    return this.#erasures.size > 0;
  }

  isHeld(call: number): boolean {
    const [erasure = Infinity] = this.#erasures;
    return erasure < call;
  }

  /** Waits until the calls before this one have their outcomes. Those have time-outs of their own. */
  async turn({ signal, timeoutMs = Infinity }: CallOptions = {}, call = this.#next): Promise<void> {
    if (call <= this.#first) return;
    const due = new AbortController();
    const waiters = this.#waiters.get(call) ?? [];
    waiters.push(() => due.abort());
    this.#waiters.set(call, waiters);
    await pause(Math.min(MAX_TIMER_MS, timeoutMs), signal ? AbortSignal.any([signal, due.signal]) : due.signal);
    signal?.throwIfAborted();
    if (call > this.#first) throw new UnavailableError('Not sent: earlier appends of this client are still waiting');
  }

  /** As `turn`, for a call that must not follow an erasure without an answer. */
  async turnToSend(options: CallOptions, call?: number): Promise<void> {
    const failedBefore = this.#failedErasures;
    await this.turn(options, call);
    if (this.#failedErasures > failedBefore) throw new UnavailableError(BEHIND_FAILED_ERASURE);
  }

  erasureFailed(): void {
    this.#failedErasures++;
  }

  async erase<T>(options: CallOptions, send: () => Promise<T>): Promise<T> {
    const call = this.begin();
    this.#erasures.add(call);
    try {
      await this.turnToSend(options, call);
      options.signal?.throwIfAborted();
      return await send();
    } finally {
      this.#erasures.delete(call);
      this.end(call);
    }
  }
}
