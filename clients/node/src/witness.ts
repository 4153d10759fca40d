// Keeps a reader in one history.

import { History } from './history.js';

export const offsetOf = (entry: string): number => Number(/^(\d{1,18})@\d{1,18}$/.exec(entry)?.[1] ?? -1);

/**
 * The place of a reader: it depends on the entries of a log below `end`, and has passed the committed `lastEntry`.
 * A log that was restored or reverted refuses a request that names these, unless it has those entries.
 */
export class Witness {
  history: History;
  lastEntry: string;
  end: number;

  constructor({ logId = '', lastEntry = '', start }: { logId?: string; lastEntry?: string; start?: number | string } = {}) {
    if (lastEntry && offsetOf(lastEntry) < 0) throw new TypeError('lastEntry must be the position of an entry, such as 17@1798700000000');
    this.history = new History(logId);
    this.lastEntry = lastEntry;
    this.end = Math.max(offsetOf(lastEntry) + 1, (logId && Number(start)) || 0);
  }

  /** Notes an answer, whose log has all earlier entries of this reader. */
  passed(history: History, end: number, lastEntry = ''): void {
    this.history = history;
    this.end = Math.max(this.end, end);
    if (offsetOf(lastEntry) > offsetOf(this.lastEntry)) this.lastEntry = lastEntry;
  }

  /** The `Log-Place` of a request; empty before the log is known. */
  get place(): string {
    return this.history.logId && this.history.place(this.end);
  }

  /** Lets later requests accept any log. */
  forget(): void {
    [this.history, this.lastEntry, this.end] = [new History(), '', 0];
  }
}
