// The real clock. These are taken at the start, so the fake timers of a test leave them alone.

import { performance } from 'node:perf_hooks';
import * as timers from 'node:timers';

export const { setTimeout, clearTimeout, setInterval, clearInterval } = timers;
export const now = performance.now.bind(performance);

/** A longer timer would end at once. */
export const MAX_TIMER_MS = 2 ** 31 - 1;

/** A delay that doubles up to a limit. Node offers none, and this package has no dependencies. */
export const backoffMs = (firstMs: number, lastMs: number, doublings: number): number => Math.min(lastMs, firstMs * 2 ** doublings);

/** Waits, but not beyond an abort. */
export function pause(ms: number, signal?: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const end = () => {
      clearTimeout(timer);
      signal?.removeEventListener('abort', end);
      resolve();
    };
    const timer = setTimeout(end, signal?.aborted ? 0 : Math.max(0, ms));
    signal?.addEventListener('abort', end);
  });
}
