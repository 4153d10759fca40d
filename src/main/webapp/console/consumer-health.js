// Asks now and then whether consumers have problems, for the header.

import { address } from './address.js';
import { json } from './api.js';
import { number } from './page.js';

/** A list makes the primary count unread entries. */
const PERIOD_MS = 10_000;

/** @typedef {{ state: string, text: string, href?: string, title?: string }} Health */

/** @type {Health} */
const UNCHECKED = { state: 'good', text: 'Healthy nodes', title: 'Not all consumers could be checked' };

export class ConsumerHealth {
  /** @type {Health | null} the header's words while the nodes are healthy; null before the first answer */
  summary = null;

  #due = 0;

  refreshSoon() {
    this.#due = 0;
  }

  /**
   * Does nothing until the next request is due.
   * @param {import('./rights.js').Rights} rights
   */
  async refresh(rights) {
    if (document.hidden || performance.now() < this.#due) return;
    this.#due = performance.now() + PERIOD_MS;
    const page = rights.maySome('reader') ? await json('api/v1/consumers').catch(() => null) : null;
    this.summary = page ? summarize(page.consumers, rights.has('log-reader') && !page.next) : UNCHECKED;
  }
}

/**
 * @param {import('./consumers-view.js').Consumer[]} consumers
 * @param {boolean} areAll
 * @returns {Health}
 */
function summarize(consumers, areAll) {
  const troubled = consumers.filter(({ problems }) => problems.length > 0);
  if (troubled.length === 0) return areAll ? { state: 'good', text: 'Healthy' } : UNCHECKED;
  return troubled.length === 1 ? { state: 'warn', text: '1 consumer has a problem', href: address('consumers', { name: troubled[0].name }) }
    : { state: 'warn', text: `${number.format(troubled.length)} consumers have problems`, href: address('consumers', {}) };
}
