// Reads and changes the position of a consumer, by the rules of docs/positions.md.

import { call, json, Refused } from './api.js';

/**
 * @typedef {object} Position
 * @property {string} streams
 * @property {number} next
 * @property {number} [generation]
 * @property {string} [owner]
 * @property {number} [leaseMs]
 * @property {number} [serial]
 * @property {number} [attempts]
 * @property {number} [takeOvers]
 * @property {string} [waiting]
 * @property {number} [failed]
 * @property {number} [retried]
 * @property {number} [retryUntil]
 * @property {number} [lostBelow]
 * @property {boolean} [deleted]
 */

/** @typedef {{ start: number, committed: number }} Ends */

const STREAMS = /^(?!\.{1,2}$)([\w.~:-]{1,200}|[\w.~:-]{0,200}\*)$/;
const OWNER = /^[!-~]{0,300}$/;
const PAGE = 1000;
const MAX_TRIES = 20;

/** A busy owner would win each race. After this many lost ones, a hold stops the owner first. */
const TRIES_BEFORE_HOLD = 2;

/** @param {string} message @returns {any} null unless the message is JSON */
export function parse(message) {
  try {
    return JSON.parse(message);
  } catch {
    return null;
  }
}

/**
 * Returns what is wrong with a position; empty for nothing.
 * @param {any} stored
 * @param {number} offset
 */
export function fault(stored, offset) {
  if (!(stored instanceof Object)) return 'not a JSON object';
  if ('hold' in stored) return 'a command is changing it; if that command has failed, repeat it';
  if (typeof stored.streams !== 'string' || !STREAMS.test(stored.streams)) return 'wrong "streams"';
  if (!OWNER.test(stored.owner ?? '')) return 'wrong "owner"';
  const isOffset = (/** @type {number} */ value) => Number.isInteger(value) && value >= 0 && value <= offset;
  const wrong = ['next', 'failed', 'retried', 'lostBelow'].find((name) => !isOffset(stored[name] ?? (name === 'next' ? -1 : 0)));
  return wrong ? `wrong "${wrong}"` : '';
}

/**
 * Reads records of failed entries, without the copies of their messages.
 * @param {string} name
 * @param {number} from
 * @param {number} most
 */
export async function failedRecords(name, from, most, level = 'committed') {
  /** @type {{ at: number, timestamp: number, stream?: string, offset?: number, attempts?: number, error?: string }[]} */
  const records = [];
  let [next, end] = [from, Infinity];
  while (next < end && records.length < most) {
    try {
      const page = await json(`api/v1/streams/failed:${name}?from=${next}&limit=${Math.min(PAGE, most - records.length)}&level=${level}`);
      for (const { offset: at, timestamp, message } of page.entries) {
        const { stream, offset, attempts, error } = parse(message) ?? {};
        records.push({ at, timestamp, stream, offset, attempts, error });
      }
      [next, end] = [page.next, Math.min(end, page.committed)];
    } catch (error) {
      if (!(error instanceof Refused) || error.status !== 410) throw error;
      next = Math.max(next + 1, (await json('api/v1/cluster')).start);
    }
  }
  return { records, end: next };
}

/**
 * Asks the consumer to deliver its failed entries again.
 * @param {string} name
 */
export function retry(name) {
  return change(name, async (stored, { start, committed }) => {
    const { retried = 0, failed = 0 } = stored;
    const all = await failedRecords(name, retried, Infinity, 'linearizable');
    const records = all.records.filter(({ at }) => at < committed);
    const isTrimmed = records.length < failed && start > retried;
    const range = records.length > 0 ? { retried: records[0].at, retryUntil: records.at(-1).at + 1 } : { retryUntil: undefined };
    return { ...stored, ...range, failed: records.length, lostBelow: isTrimmed ? start : stored.lostBelow };
  });
}

/**
 * Accepts that failed and lost entries stay unhandled. Entries that have failed since the page showed them still count.
 * @param {string} name
 * @param {number} shownEnd the records below this offset are dismissed
 */
export function dismiss(name, shownEnd) {
  return change(name, async (stored, { start, committed }) => {
    const retried = Math.max(shownEnd, stored.retried ?? 0);
    const failed = (await failedRecords(name, retried, Infinity, 'linearizable')).records.filter(({ at }) => at < committed).length;
    const overtaken = stored.next < start ? { next: start, attempts: undefined } : {};
    return { ...stored, ...overtaken, failed, retried, retryUntil: undefined, lostBelow: undefined };
  });
}

/**
 * Moves the position. The owner stays: a free name would let another instance start while the owner's handler still runs.
 * @param {string} name
 * @param {number} next
 */
export function rewind(name, next) {
  return change(name, async (stored, { start, committed }) => {
    if (next < start || next > committed) throw new Error(`The log starts at offset ${start} and ends at ${committed}`);
    return moved(stored, next);
  });
}

/**
 * Passes the oldest unread entry, and keeps it for a retry as a failed one.
 * @param {string} name
 * @param {{ stream: string, offset: number }} entry
 * @param {number} generation in which the page has shown that entry as the oldest unread one
 */
export function setAside(name, { stream, offset }, generation) {
  return change(name, async (stored) => {
    if (stored.next > offset || (stored.generation ?? 0) !== generation) throw new Error('The consumer has moved meanwhile');
    return { ...moved(stored, offset + 1), failed: (stored.failed ?? 0) + 1 };
  }, { stream, offset, attempts: 0, error: 'An operator has set this entry aside in the console' });
}

/**
 * @param {Position} stored
 * @param {number} next
 */
function moved(stored, next) {
  return { ...stored, next, generation: (stored.generation ?? 0) + 1, attempts: undefined, takeOvers: undefined, waiting: undefined };
}

/**
 * Replaces the newest position, on the condition that it still is the newest.
 * @param {string} name
 * @param {(stored: Position, ends: Ends) => Promise<Position>} changed
 * @param {object} [record] of a failed entry, which is stored atomically with the position
 */
async function change(name, changed, record) {
  const stream = `consumer:${name}`;
  const entry = (/** @type {string} */ to, /** @type {object} */ value) => ({ stream: to, message: JSON.stringify(value) });
  const position = (/** @type {Position} */ members) => entry(stream, { ...members, serial: members.owner ? 0 : undefined });
  for (let tries = 1; ; tries++) {
    const answer = await call(`api/v1/streams/${stream}?order=newest&limit=${MAX_TRIES}&level=linearizable`);
    const page = await answer.json();
    const newest = page.entries.find((/** @type {{ message: string }} */ { message }) => !/^\{"hold":\d+\}$/.test(message));
    const stored = newest && parse(newest.message);
    if (!stored || fault(stored, newest.offset)) throw new Error(`${name} has no valid position`);
    const expect = { [stream]: page.entries[0].offset + 1 };
    const append = (/** @type {object} */ body) => json('api/v1/append', {
      method: 'POST', headers: { 'Content-Type': 'application/json', 'Log-Id': answer.headers.get('Log-Id') }, body: JSON.stringify(body),
    });
    try {
      return await append({ entries: [...(record ? [entry(`failed:${name}`, record)] : []), position(await changed(stored, page))], expect });
    } catch (error) {
      if (!(error instanceof Refused) || error.status !== 412 || tries === MAX_TRIES) {
        if (newest !== page.entries[0]) await append({ entries: [position(stored)], expect }); // or the hold would stop the consumer for good
        throw error;
      }
    }
    if (tries % TRIES_BEFORE_HOLD === 0) await append(entry(stream, { hold: newest.offset }));
  }
}
