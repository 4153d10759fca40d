// The list of streams by prefix. It takes a few requests, however many streams there are.

import { json } from './api.js';
import { OF_CONSUMER } from './rights.js';

const PAGE = 50;
const MAX_CHOICES = 24;

/** Sorts behind every name with the same beginning, except for names that repeat the last character. */
const LAST = '~~~~~~~~';

/**
 * The streams with a prefix. Several streams that share their next part become one prefix, such as order-*.
 *
 * @param {string} prefix
 * @param {string} after the name behind which the list continues
 * @param {boolean} withConsumers
 * @returns {Promise<{ choices: string[], next: string }>} `next` is empty at the end
 */
export async function streamsWith(prefix, after, withConsumers) {
  /** @type {string[]} */
  const choices = [];
  const kindOf = (/** @type {string} */ name) => prefix + (/^[^-:._]*[-:._]/.exec(name.slice(prefix.length))?.[0] ?? name.slice(prefix.length));
  let next = after;
  while (choices.length < MAX_CHOICES) {
    const { streams } = await json(`api/v1/streams?${new URLSearchParams({ prefix, limit: String(PAGE), ...(next ? { after: next } : {}) })}`);
    /** @type {string[]} */
    const names = streams.map((/** @type {{ name: string }} */ stream) => stream.name);
    for (let i = 0; i < names.length;) {
      const kind = kindOf(names[i]);
      const count = /[-:._]$/.test(kind) && kind !== prefix ? names.filter((name) => name.startsWith(kind)).length : 1;
      if (choices.length === MAX_CHOICES) return { choices, next };
      if (count === 1 && i === PAGE - 1) break; // the next page shows whether it has company
      if (withConsumers || !OF_CONSUMER.test(kind)) choices.push(count > 1 ? `${kind}*` : names[i]);
      next = count > 1 ? (kind + LAST).slice(0, 200) : names[i];
      i += count;
    }
    if (names.length < PAGE) return { choices, next: '' };
  }
  return { choices, next };
}
