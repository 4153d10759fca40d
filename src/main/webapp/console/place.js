// The reader's place in the list of entries, kept in the browser's history. It has only offsets, so no erased message can return.

import { $ } from './page.js';
import { focusRow } from './row-keys.js';

/**
 * @typedef {object} Place
 * @property {number} oldest the offset of the last loaded row
 * @property {number} [newest] the offset of the first row, if newer ones have made room
 * @property {string} offset of the row that the reader has used, or else of the first visible one
 * @property {number} top the distance of that row from the top of the window
 * @property {string[]} opened
 */

/** Call it before the address changes. @param {Element} used */
export function rememberPlace(used) {
  const rows = /** @type {HTMLElement[]} */ ([...$('entries').children]);
  const row = rows.find((one) => one.contains(used)) ?? rows.find((one) => one.getBoundingClientRect().bottom > 0);
  if (!row) return;
  const opened = rows.filter((one) => one.querySelector('.opened')).map((one) => one.dataset.offset);
  const newest = $('newest').hidden ? undefined : Number(rows[0].dataset.offset);
  history.replaceState({ oldest: Number(rows.at(-1).dataset.offset), newest, offset: row.dataset.offset, top: row.getBoundingClientRect().top, opened }, '');
}

export function forgetPlace() {
  history.replaceState(null, '');
}

/** @returns {Place | null} null for an address that the reader has not left before */
export function rememberedPlace() {
  return history.state;
}

/** @param {Place} place */
export function returnTo({ offset, top, opened }) {
  const rowAt = (/** @type {string} */ at) => $('entries').querySelector(`[data-offset="${at}"]`);
  for (const at of opened) rowAt(at)?.querySelector('button')?.click();
  const row = rowAt(offset);
  if (!row) return;
  focusRow(row);
  scrollBy(0, row.getBoundingClientRect().top - top);
}
