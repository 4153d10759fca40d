// Asks before a change, and shows its outcome.

import { Refused } from './api.js';
import { $, say } from './page.js';

/** Until then, the dialog's buttons ignore taps: the second one of a double tap would hit them. */
const OPENING_MS = 700;

let opening = 0;

/**
 * @param {Error} failure
 * @param {HTMLElement} outcome
 */
export function showFailedPreview(failure, outcome) {
  outcome.className = 'state bad preview';
  say(outcome, `Not requested, because the preview has failed: ${failure.message}`);
}

/**
 * @param {{ what: string, effect: string, run: () => Promise<unknown>, follow?: (tell: (state: string, text: string) => boolean, result: any) => void }} action
 *   `follow` reports a change that `run` may only request
 * @param {HTMLElement} outcome gets the focus, because the pressed button may be gone
 */
export function ask({ what, effect, run, follow }, outcome) {
  const dialog = /** @type {HTMLDialogElement} */ ($('confirm'));
  const tell = (/** @type {string} */ state, /** @type {string} */ text) => {
    outcome.className = `state ${state}`;
    say(outcome, `${what}${text}`);
  };
  say(dialog.querySelector('h2'), `${what}?`);
  say(dialog.querySelector('p'), effect);
  say(dialog.querySelector('[value=confirmed]'), what);
  dialog.returnValue = ''; // Escape keeps the last value
  dialog.onclose = async () => {
    if (dialog.returnValue !== 'confirmed') return;
    tell('', ' …');
    outcome.focus();
    try {
      const result = await run();
      if (!follow) return tell('good', `: done at ${new Date().toLocaleTimeString()}`);
      let shown = outcome.textContent;
      follow((state, text) => {
        if (outcome.textContent !== shown) return false;
        tell(state, text);
        shown = outcome.textContent;
        return true;
      }, result);
    } catch (error) {
      const isUnknown = error instanceof Refused ? error.status >= 500 && error.appended !== 'no' : error.name !== 'Error';
      tell('bad', isUnknown ? `: no clear answer (${error.message}). Check whether the change was made` : `: refused. ${error.message}`);
    }
  };
  if (outcome.classList.contains('preview')) say(outcome, '');
  dialog.classList.add('opening');
  clearTimeout(opening);
  opening = setTimeout(() => dialog.classList.remove('opening'), OPENING_MS);
  dialog.showModal();
}
