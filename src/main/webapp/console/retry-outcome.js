// Follows a retry of dead letters until the consumer has finished it.

import { json, Refused } from './api.js';
import { number } from './page.js';

/** @typedef {import('./consumers-view.js').Consumer} Consumer */

const PERIOD_MS = 1000;

/**
 * @param {string} path of the consumer
 * @param {Consumer} before the consumer, before the retry was requested
 * @param {(offset: number) => boolean} isRetried
 * @param {(state: string, text: string) => boolean} tell returns false once the page shows something else
 */
export async function followRetry(path, before, isRetried, tell) {
  let waitsFor = 'the consumer';
  while (tell('', `: requested; waiting for ${waitsFor}`)) {
    try {
      /** @type {Consumer & { next?: number }} only with the later dead letters */
      const now = await json(`${path}?from=${before.end}`);
      if (!now.retrying) return void tell(...outcome(now, isRetried, await dismissed(before, now.end)));
      waitsFor = now.owner ? 'the consumer' : 'an instance of the consumer to start';
    } catch (error) {
      if (error instanceof Refused && error.type.endsWith('no-such-consumer')) return void tell('bad', ': ended, because the consumer was deleted');
    }
    await new Promise((done) => setTimeout(done, PERIOD_MS));
  }
}

/**
 * @param {Consumer & { next?: number }} now
 * @param {(offset: number) => boolean} isRetried
 * @param {number} dismissals NaN if a trim has taken the positions that would tell
 * @returns {[string, string]}
 */
function outcome({ failedEntries = [], next, mayHaveLost }, isRetried, dismissals) {
  const again = failedEntries.filter(({ offset }) => isRetried(offset)).length;
  const faults = [
    again > 0 && `${next ? 'at least ' : ''}${number.format(again)} ${again === 1 ? 'entry has' : 'entries have'} failed again`,
    dismissals > 0 && `${number.format(dismissals)} failed ${dismissals === 1 ? 'entry was' : 'entries were'} dismissed meanwhile, without being handled`,
    mayHaveLost && 'a trim has deleted dead letters or entries, which were never handled',
  ].filter(Boolean);
  if (faults.length > 0) return ['bad', `: ${faults.join('; ')}`];
  if (Number.isNaN(dismissals)) return ['warn', ': ended, but a trim has deleted the record of how'];
  return next ? ['', ': ended; see the failed entries'] : ['good', ': done, and no entry has failed again'];
}

/**
 * Counts the dead letters that operators have closed. An instance raises the serial with each position, and an operator keeps it.
 * @param {Consumer} before
 * @param {number} end
 */
async function dismissed({ name, end: start }, end) {
  let [count, from, last] = [0, start, null];
  while (from < end) {
    const page = await json(`api/v1/streams/consumer:${name}?from=${from}&level=linearizable`).catch((error) => {
      if (error instanceof Refused && error.status === 410) return null;
      throw error;
    });
    if (page === null) return NaN;
    for (const position of page.entries.map((/** @type {{ message: string }} */ { message }) => JSON.parse(message))) {
      if (last && position.owner === last.owner && position.serial === last.serial) count += Math.max(0, (last.failed ?? 0) - (position.failed ?? 0));
      last = position;
    }
    from = page.entries.length > 0 ? page.next : end;
  }
  return count;
}
