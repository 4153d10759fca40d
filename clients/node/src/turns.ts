import { clearTimeout, now, setTimeout } from './time.js';

/** Lets a number of callers work at once. The others wait in their order. */
export class Turns {
  readonly #waiting = new Set<() => void>();

  constructor(private free: number) {}

  /** @returns a function that ends the turn; nothing after the deadline or an abort */
  async take(deadline: number, signal?: AbortSignal): Promise<(() => void) | undefined> {
    if (this.free > 0) this.free--;
    else if (signal?.aborted || !(await this.#wait(deadline, signal))) return undefined;
    return () => {
      const [next] = this.#waiting;
      if (next) next();
      else this.free++;
    };
  }

  #wait(deadline: number, signal?: AbortSignal): Promise<boolean> {
    return new Promise((resolve) => {
      const end = (hasTurn: boolean) => {
        this.#waiting.delete(begin);
        clearTimeout(timer);
        signal?.removeEventListener('abort', giveUp);
        resolve(hasTurn);
      };
      const [begin, giveUp] = [() => end(true), () => end(false)];
      const timer = setTimeout(giveUp, Math.min(2 ** 31 - 1, Math.ceil(deadline - now())));
      signal?.addEventListener('abort', giveUp);
      this.#waiting.add(begin);
    });
  }
}
