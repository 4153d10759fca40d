// The keyboard in the list of entries. Only one row takes part in the order of the tabulator; the arrow keys change that row.

import { $ } from './page.js';

/** @type {Record<string, (row: Element) => Element | null>} */
const MOVES = {
  ArrowDown: (row) => row.nextElementSibling,
  ArrowUp: (row) => row.previousElementSibling,
  j: (row) => row.nextElementSibling,
  k: (row) => row.previousElementSibling,
  Home: (row) => row.parentElement.firstElementChild,
  End: (row) => row.parentElement.lastElementChild,
};

/** @param {Element | null} row */
function makeCurrent(row) {
  for (const one of [$('entries').querySelector('.current'), row].filter(Boolean)) {
    one.classList.toggle('current', one === row);
    for (const stop of one.querySelectorAll('a, button, pre')) stop.setAttribute('tabindex', one === row ? '0' : '-1');
  }
}

/** Call it after rows have come or gone. */
export function keepReachable() {
  if (!$('entries').contains(document.activeElement)) makeCurrent($('entries').firstElementChild);
}

/** @param {Element} row */
export function focusRow(row) {
  /** @type {HTMLElement} */ (row.querySelector('button.message') ?? row.querySelector('a')).focus();
}

/** @returns {boolean} false if there is none */
export function focusFirstRow() {
  const first = $('entries').firstElementChild;
  if (first) focusRow(first);
  return first !== null;
}

/** @param {() => Promise<void>} loadOlder afterwards, a reader with a keyboard continues at the first row that it has added */
export async function keepingThePlace(loadOlder) {
  const [last, byKeyboard] = [$('entries').lastElementChild, $('older').matches(':focus-visible')];
  await loadOlder();
  const isFree = !$('entries').contains(document.activeElement) && !document.activeElement.closest('form');
  const next = last?.nextElementSibling ?? ($('older').hidden ? $('entries').lastElementChild : null);
  if (isFree && next && (byKeyboard || $('older').hidden)) focusRow(next);
  else if (isFree && $('older').hidden) $('entries-state').focus();
}

export function listenToKeys() {
  $('entries').addEventListener('focusin', ({ target }) => makeCurrent(/** @type {Element} */ (target).closest('li')));
  addEventListener('keydown', (event) => {
    const target = /** @type {Element} */ (event.target);
    if ($('entries-view').hidden || event.ctrlKey || event.metaKey || event.altKey || target.closest('input:not([type=checkbox]), textarea, select, pre, dialog')) return;
    const row = target.closest('#entries li');
    const next = row ? MOVES[event.key]?.(row) : event.key === 'j' && $('entries').firstElementChild;
    if (next) {
      focusRow(next);
    } else if (row && (event.key === 'ArrowDown' || event.key === 'j')) {
      $('older').focus();
    } else if (event.key === '/') {
      $('search').setAttribute('open', '');
      $('text').focus();
    } else {
      return;
    }
    event.preventDefault();
  });
}
