// The state of the consumers, from the newest entries of their streams consumer:NAME. docs/positions.md has the format.

import { json, Refused } from './api.js';
import { failedRecords, fault, parse } from './positions.js';

/**
 * @typedef {object} Consumer
 * @property {string} name
 * @property {number} [offset] of the position
 * @property {number} [storedAt] the time of the position
 * @property {import('./positions.js').Position} [stored] missing for an invalid position
 * @property {string} [invalid]
 * @property {boolean} [isDeleted]
 * @property {number} [next] where the search for unread entries continues
 * @property {{ offset: number, stream: string, timestamp: number } | null} [unread] the oldest unread entry
 * @property {boolean} [isSearched]
 * @property {boolean} [isForbidden]
 * @property {boolean} [mayHaveLost]
 * @property {number} [failed]
 * @property {string} [failedRange]
 */

const POSITIONS = 'consumer:';
const FAILED = 'failed:';
export const MAX_CONSUMERS = 100;

/** The pages that one refresh examines for a consumer. The next refresh continues the search. */
const MAX_PAGES = 3;

/** The limit of names, with those of deleted consumers. */
const MAX_NAMES = 1000;

/** The records of failed entries that are read to count them. */
export const MAX_COUNTED = 100;

export class Survey {
  /** @type {Map<string, Consumer>} */
  #known = new Map();

  /**
   * @param {import('./rights.js').Rights} rights
   * @param {string} only the name of one consumer; empty for all
   * @returns {Promise<Consumer[]>} at most one more than MAX_CONSUMERS
   */
  async refresh(rights, only) {
    const names = (/** @type {string} */ kind) => json(`api/v1/streams?${new URLSearchParams({ prefix: kind + only, limit: String(MAX_NAMES) })}`);
    const [{ streams }, failed] = await Promise.all([names(POSITIONS), names(FAILED)]);
    const lastFailed = new Map(failed.streams.map((/** @type {{ name: string, last: number }} */ { name, last }) => [name, last]));
    const known = new Map();
    const shown = [];
    for (const { name, last } of streams) {
      if (shown.length > MAX_CONSUMERS || (only && name !== POSITIONS + only)) break;
      const before = this.#known.get(name);
      const consumer = before?.offset === last ? before : await read(name);
      known.set(name, consumer);
      if (!consumer.isDeleted) shown.push(consumer);
      if (consumer.stored) {
        consumer.isForbidden = !rights.may('reader', consumer.stored.streams);
        if (!consumer.isForbidden) await search(consumer);
        await count(consumer, before, lastFailed.get(FAILED + consumer.name) ?? -1);
      }
    }
    this.#known = known;
    return shown;
  }
}

/**
 * @param {string} stream
 * @returns {Promise<Consumer>}
 */
async function read(stream) {
  const [entry] = (await json(`api/v1/streams/${stream}?from=last`)).entries;
  const name = stream.slice(POSITIONS.length);
  if (!entry) return { name, invalid: 'it was erased or trimmed' };
  const { offset, timestamp: storedAt } = entry;
  const stored = parse(entry.message);
  if (stored?.deleted === true) return { name, offset, isDeleted: true };
  const invalid = fault(stored, offset);
  return invalid ? { name, offset, invalid } : { name, offset, storedAt, stored, next: stored.next, unread: null, mayHaveLost: stored.lostBelow > 0 };
}

/**
 * Counts the records of failed entries again if they have changed. Instances of 0.3.0 store no number.
 * @param {Consumer} consumer
 * @param {Consumer | undefined} before
 * @param {number} last the offset of the newest record
 */
async function count(consumer, before, last) {
  const { retried = 0, failed = 0 } = consumer.stored;
  const range = `${retried} ${last} ${failed}`;
  const counted = async () => (last < retried ? 0 : (await failedRecords(consumer.name, retried, MAX_COUNTED)).records.length);
  consumer.failed = before?.failedRange === range ? before.failed : Math.max(failed, await counted());
  consumer.failedRange = range;
}

/** @param {Consumer} consumer */
async function search(consumer) {
  const { streams } = consumer.stored;
  const path = streams.endsWith('*') ? `entries?prefix=${streams.slice(0, -1)}&` : `streams/${streams}?`;
  for (let pages = 0; pages < MAX_PAGES && consumer.unread === null; pages++) {
    try {
      const page = await json(`api/v1/${path}from=${consumer.next}&limit=${30 ** pages}`);
      const first = page.entries.find((/** @type {{ stream: string }} */ { stream }) => !skips(consumer, stream));
      consumer.unread = first ? { offset: first.offset, stream: first.stream, timestamp: first.timestamp } : null;
      consumer.next = page.next;
      consumer.isSearched = page.next >= page.committed;
      if (consumer.isSearched) return;
    } catch (error) {
      if (!(error instanceof Refused) || error.status !== 410) throw error;
      consumer.mayHaveLost = true;
      consumer.next = (await json('api/v1/cluster')).start;
    }
  }
}

/**
 * As in the client: a consumer reads the streams of consumers only if it asks for them, and never its own.
 * @param {Consumer} consumer
 * @param {string} stream
 */
function skips({ name, stored }, stream) {
  return [POSITIONS, FAILED].some((kind) => stream.startsWith(kind) && (!stored.streams.startsWith(kind) || stream === kind + name));
}
