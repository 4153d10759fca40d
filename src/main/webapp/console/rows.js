// The rows of entries, the newest first: one line each, which opens to the whole message.

import { link } from './address.js';
import { json } from './api.js';
import { indented } from './json.js';
import { element, number, say, time } from './page.js';
import { covers } from './rights.js';

/** @typedef {import('./selection.js').Entry} Entry */

/** The characters that a row keeps, because a thousand long messages would not fit into a browser. */
const KEPT = 500;

/** The beginning of an erasure's message. */
const ERASES = /^\{(?:"streams":"([^"]+)","before":(\d+)|"offset":(\d+))/;

/** @param {Entry} entry */
export function row({ offset, timestamp, stream = '', by = '', message, erased, erasure }) {
  const made = element('li', erasure ? 'erasure' : '');
  Object.assign(made.dataset, { offset, stream });
  const at = Object.assign(element('time', new Date(timestamp).toDateString() === new Date().toDateString() ? '' : 'dated', time(timestamp)), { title: new Date(timestamp).toISOString() });
  const line = element('button', 'message', structuredClone(message.slice(0, KEPT))); // a mere slice would keep the whole text alive
  const isCut = message.length > KEPT;
  line.setAttribute('aria-expanded', 'false');
  line.addEventListener('click', () => toggle(made, isCut));
  made.append(
    link(String(offset), 'entries', { stream, offset }, 'offset'), at,
    stream ? link(stream, 'entries', { stream }, 'stream') : element('span', 'stream'), element('bdi', 'by', by), line);
  if (erased) blank(made);
  return made;
}

/**
 * @param {HTMLElement} place
 * @param {boolean} isCut
 */
async function toggle(place, isCut) {
  const line = place.querySelector('.message');
  const opened = place.querySelector('pre');
  line.setAttribute('aria-expanded', String(!opened));
  if (opened) return opened.remove();
  const whole = place.appendChild(Object.assign(element('pre', '', 'Loading …'), { tabIndex: 0 }));
  try {
    /** @type {Partial<Entry>} */
    const { message, erased } = isCut ? await json(`api/v1/entries/${place.dataset.offset}`) : { message: line.textContent };
    if (erased) blank(place);
    else say(whole, indented(message));
    line.setAttribute('title', `${number.format(message.length)} characters`);
  } catch (error) {
    say(whole, `Cannot load the message: ${error.message}`);
  }
}

/** @param {HTMLElement} place */
function blank(place) {
  place.classList.add('erased');
  place.querySelector('pre')?.remove();
  place.querySelector('.message').replaceWith(element('span', 'message', 'erased'));
  say(place.querySelector('.by'), '');
}

/**
 * Removes the messages that an erasure selects from the rows that were loaded before it.
 * @param {HTMLElement} rows
 * @param {Entry} erasure
 */
export function applyErasure(rows, erasure) {
  const [, streams, before, offset] = ERASES.exec(erasure.message) ?? [];
  for (const place of /** @type {NodeListOf<HTMLElement>} */ (rows.querySelectorAll('li:not(.erasure, .erased)'))) {
    const { offset: at, stream } = place.dataset;
    if (at === offset || (streams && stream && Number(at) < Number(before) && covers(streams, stream))) blank(place);
  }
}
