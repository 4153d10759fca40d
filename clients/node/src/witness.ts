// Keeps a reader in one history of one log.

const offsetOf = (entry: string) => Number(/^(\d{1,18})@\d{1,18}$/.exec(entry)?.[1] ?? -1);

/**
 * The log that a reader has seen, and the furthest committed entry that it has passed. Each is empty while it is unknown.
 * A restored log has another id, and a reverted one lacks the entry. Both refuse a request that names these.
 */
export class Witness {
  constructor(
    public logId = '',
    public lastEntry = '',
  ) {
    if (lastEntry && offsetOf(lastEntry) < 0) throw new TypeError('lastEntry must be the position of an entry, such as 17@1798700000000');
  }

  /** Notes the headers of an answer. */
  passed(logId: string, lastEntry: string): void {
    this.logId = logId;
    if (offsetOf(lastEntry) > offsetOf(this.lastEntry)) this.lastEntry = lastEntry;
  }

  /** Lets later requests accept any log. */
  forget(): void {
    [this.logId, this.lastEntry] = ['', ''];
  }
}
