/** A log and its ancestors. A restore gives a log a new id. It has the entries of each ancestor below the offset of that fork. */
export class History {
  /** The oldest ancestor first. */
  readonly #forks: { offset: number; logId: string }[];

  /** From the headers `Log-Id` and `Log-Forks`. The id is empty while it is unknown. */
  constructor(
    readonly logId = '',
    forks = '',
  ) {
    this.#forks = [...forks.matchAll(/(\d+)\/([^,\s]+)/g)].map(([, offset, ancestor = '']) => ({ offset: Number(offset), logId: ancestor }));
  }

  /** The log in which an entry was first appended. */
  originOf(offset: number): string {
    return this.#forks.find((fork) => offset < fork.offset)?.logId ?? this.logId;
  }

  descendsFrom(other: History): boolean {
    return this.#forks.some(({ logId }) => logId === other.logId);
  }

  /** The `Log-Place` of a request that depends on the entries below an offset. */
  place(end: number): string {
    return [...this.#forks, { offset: end, logId: this.logId }].map(({ offset, logId }) => `${offset}/${logId}`).join();
  }
}
