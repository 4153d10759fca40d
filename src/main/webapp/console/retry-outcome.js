// Follows a retry of dead letters until the consumer has finished it.

import { json } from './api.js';
import { number } from './page.js';

const PERIOD_MS = 1000;

/**
 * @param {string} path of the consumer
 * @param {import('./consumers-view.js').Consumer} before the consumer, before the retry was requested
 * @param {(offset: number) => boolean} isRetried
 * @param {(state: string, text: string) => boolean} tell returns false once the page shows something else
 */
export async function followRetry(path, before, isRetried, tell) {
  let waitsFor = 'the consumer';
  while (tell('', `: requested; waiting for ${waitsFor}`)) {
    /** @type {import('./consumers-view.js').Consumer & { next?: number } | null} only with the later dead letters */
    const now = await json(`${path}?from=${before.end}`).catch(() => null);
    if (now && !now.retrying) {
      const again = now.failedEntries.filter(({ offset }) => isRetried(offset)).length;
      if (again > 0) tell('bad', `: ${now.next ? 'at least ' : ''}${number.format(again)} ${again === 1 ? 'entry has' : 'entries have'} failed again`);
      else tell(now.next ? '' : 'good', now.next ? ': ended; see the failed entries' : ': done, and no entry has failed again');
      return;
    }
    waitsFor = now && !now.owner ? 'an instance of the consumer to start' : 'the consumer';
    await new Promise((done) => setTimeout(done, PERIOD_MS));
  }
}
