// The epochs of the entries: from received entries, and from requests where the picture would show a change.

import { isForbidden, json } from './api.js';

/** The limit of requests for one poll. */
const MOST = 20;

export class Epochs {
  constructor() {
    /** The offsets and epochs of some entries, in order. All entries between two of the same epoch have that epoch. */
    this.known = [];
    /** Cleared once a request is refused: the token may read only some entries. */
    this.mayAsk = true;
  }

  /** Adds an entry, and forgets entries that contradict it: the log was truncated or replaced since. */
  note(offset, epoch) {
    const before = this.known.filter(([at, of]) => at < offset && of <= epoch);
    const behind = this.known.filter(([at, of]) => at > offset && of >= epoch);
    this.known = [...before, [offset, epoch], ...behind]
      .filter(([, of], i, all) => all[i - 1]?.[1] !== of || all[i + 1]?.[1] !== of);
  }

  /** Forgets entries outside of the log. */
  keep(start, end) {
    this.known = this.known.filter(([at]) => at >= start && at < end);
  }

  /** Requests entries until every visible change of the epoch is known; the next poll continues. */
  async learn(cluster, scale) {
    this.keep(cluster.start, cluster.end);
    for (let asked = 0; asked < MOST && this.mayAsk; asked++) {
      const offset = this.missing(cluster, scale);
      if (offset === undefined) return;
      try {
        this.note(offset, (await json(`api/v1/entries/${offset}`)).epoch);
      } catch (error) {
        this.mayAsk = !isForbidden(error);
        throw error;
      }
    }
  }

  missing({ start, end, epoch }, scale) {
    if (start === end) return undefined;
    const [first, last] = [this.known[0], this.known.at(-1)];
    const shows = (from, to) => to - from > 1 && scale.at(to) - scale.at(from) > 0.004;
    if (!first || shows(start - 1, first[0])) return start;
    if (last[1] !== epoch && shows(last[0], end)) return end - 1;
    const i = this.known.findIndex(([at, of], j) => j > 0 && this.known[j - 1][1] !== of && shows(this.known[j - 1][0], at));
    return i < 0 ? undefined : Math.floor((this.known[i - 1][0] + this.known[i][0]) / 2);
  }

  /** The start of each epoch, and its shade: one for the current epoch, which may have no entry yet, and two in turn for earlier ones. */
  runs({ start, epoch }) {
    if (this.known.length === 0) return [{ from: start, epoch, shade: 'present' }];
    const changes = this.known.filter(([, of], i) => i === 0 || this.known[i - 1][1] !== of);
    const later = changes.at(-1)[1] < epoch ? changes.length : changes.length - 1;
    return changes.map(([at, of], i) => ({
      from: i === 0 ? start : at, epoch: of, shade: i === later ? 'present' : `earlier-${(later - i) % 2}`,
    }));
  }
}
