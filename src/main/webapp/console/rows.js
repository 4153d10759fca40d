// The rows of entries, the newest first: one line each, which opens to the whole message.

import { link } from './address.js';
import { json } from './api.js';
import { pieces } from './json.js';
import { element, number, printable, say, time } from './page.js';
import { covers } from './rights.js';

/** @typedef {import('./selection.js').Entry} Entry */
/** @typedef {import('./selection.js').Selection} Selection */

/** The characters that a row keeps, because a thousand long messages would not fit into a browser. */
const KEPT = 500;

/** A line begins this many characters before a hit that would not be visible otherwise. */
const BEFORE_HIT = 40;

/** The limits of links and of highlights in one message, of the value in a link, and of the pieces that a row looks at. */
const MAX_MARKS = 500;
const MAX_VALUE = 500;
const MAX_PIECES = 5000;

/** The node's filter would take such a path for another syntax, and reject it. */
const NO_FILTER = /=|\[[\d*]*]|^[\s."]|^\$\.|[\s.<>!~]$/;

/** The members of the envelope that name an event, or what several events have in common. */
const IDS = ['id', 'correlationId', 'causationId', 'traceparent'];

/** An envelope with an id would fill the line, and hide what has happened. */
const ENVELOPE = new RegExp(`^\\{(?:"type":"[^"\\\\]*",)?((?:"(?:${IDS.join('|')})":"[^"\\\\]*",)+)`);

/** The beginning of an erasure's message. */
const ERASES = /^\{(?:"streams":"([^"]+)","before":(\d+)|"offset":(\d+))/;

/**
 * @param {Entry} entry
 * @param {Selection} selection
 * @param {(path: string) => void} notePath receives the path of each value; * for a message without one
 */
export function row({ offset, timestamp, stream = '', by = '', message, erased, erasure }, selection, notePath) {
  const made = element('li', erasure ? 'erasure' : '');
  Object.assign(made.dataset, { offset, stream });
  const at = Object.assign(element('time', new Date(timestamp).toDateString() === new Date().toDateString() ? '' : 'dated', time(timestamp)), { title: new Date(timestamp).toISOString() });
  const type = erased ? '' : typeOf(message, notePath);
  const hit = message.search(patternOf(selection.text ? [selection.text] : []));
  const start = hit < 0 ? envelopeLength(message, selection) : hit > 2 * BEFORE_HIT ? hit - BEFORE_HIT : 0;
  const kept = structuredClone(message.slice(start, start + KEPT)); // a mere slice would keep the whole text alive
  const line = element('button', 'message');
  if (/[^\s\p{Cf}]/u.test(printable(kept))) line.append(start > 0 ? '…' : '', ...marked(kept, selection));
  else line.append(element('i', 'soft', 'blank'));
  const whole = kept.length === message.length ? kept : null;
  line.setAttribute('aria-expanded', 'false');
  line.addEventListener('click', () => toggle(made, whole, selection));
  made.append(
    link(String(offset), 'entries', { stream, offset }, 'offset'), at,
    stream ? link(stream, 'entries', { stream }, 'stream') : element('span', 'stream'),
    by.trim() ? link(by, 'entries', { ...selection, by }, 'by') : element('span', 'by'),
    type.trim() ? typeLink(type, selection) : element('span', 'type'),
    line);
  for (const stop of made.querySelectorAll('a, button')) stop.setAttribute('tabindex', '-1'); // see row-keys.js
  if (erased) blank(made);
  return made;
}

/**
 * The characters that a line leaves out; none if an id is a hit.
 * @param {string} message
 * @param {Selection} selection
 */
function envelopeLength(message, selection) {
  const [envelope = '', ids = ''] = ENVELOPE.exec(message) ?? [];
  return patternOf(selection.hits).test(ids) ? 0 : envelope.length;
}

/**
 * @param {string} type
 * @param {Selection} selection
 */
function typeLink(type, selection) {
  const made = link('', 'entries', selection.and(`type=${type}`), 'type');
  made.append(...marked(type, selection));
  return made;
}

/**
 * @param {string} message
 * @param {(path: string) => void} notePath
 */
export function typeOf(message, notePath) {
  let [type, count, hasValue] = ['', 0, false];
  for (const { path, value } of pieces(message)) {
    if (path) notePath(path);
    hasValue ||= Boolean(path);
    if (path === 'type' && value.length <= MAX_VALUE) type ||= structuredClone(value);
    if (++count === MAX_PIECES) break;
  }
  if (!hasValue) notePath('*');
  return type;
}

/** Matches any of the texts; without one, nothing. @param {string[]} texts */
function patternOf(texts) {
  return new RegExp(`(${texts.map((text) => text.replace(/[\\^$.*+?()[\]{}|]/g, '\\$&')).join('|') || '(?!)'})`, 'i');
}

/**
 * The nodes of a text, with the hits of a search highlighted.
 * @param {string} text
 * @param {Selection} selection
 */
function marked(text, selection) {
  const parts = text.split(patternOf(selection.hits));
  return [...parts.slice(0, 2 * MAX_MARKS), parts.slice(2 * MAX_MARKS).join('')]
    .map((part, i) => (i % 2 === 1 && part ? element('mark', '', part) : printable(part)));
}

/**
 * @param {HTMLElement} place
 * @param {string | null} known the message, if the row has all of it
 * @param {Selection} selection
 */
async function toggle(place, known, selection) {
  const line = place.querySelector('.message');
  const opened = place.querySelector('.opened');
  line.setAttribute('aria-expanded', String(!opened));
  if (opened) return opened.remove();
  const whole = Object.assign(element('pre', '', 'Loading …'), { tabIndex: 0 });
  const details = place.appendChild(element('div', 'opened'));
  details.append(whole);
  try {
    /** @type {Partial<Entry>} */
    const { message, erased } = known === null ? await json(`api/v1/entries/${place.dataset.offset}`) : { message: known };
    if (erased) return blank(place);
    whole.replaceChildren(readable(message, selection));
    details.append(copyButton(message, whole));
    if (whole.querySelector('a')) details.append(element('span', 'soft', ' A click on a value filters by it. A click on an id finds all its events.'));
    line.setAttribute('title', `${number.format(message.length)} characters`);
  } catch (error) {
    say(whole, `Cannot load the message: ${error.message}`);
  }
}

/**
 * @param {string} message
 * @param {Selection} selection
 */
function readable(message, selection) {
  const nodes = document.createDocumentFragment();
  let [plain, links] = ['', 0];
  for (const { text, path, value } of pieces(message)) {
    if (path && !NO_FILTER.test(path) && value.length <= MAX_VALUE && links++ < MAX_MARKS) {
      const search = valueLink(path, value, text, selection);
      search.append(...marked(text, selection));
      nodes.append(...marked(plain, selection), search);
      plain = '';
    } else {
      plain += text;
    }
  }
  nodes.append(...marked(plain, selection));
  return nodes;
}

/**
 * An id leads to all events that have it, in any member and any stream. With its quotes, order-17 does not find order-170.
 * @param {string} path
 * @param {string} value
 * @param {string} text the value as JSON
 * @param {Selection} selection
 */
function valueLink(path, value, text, selection) {
  if (IDS.includes(path) && text.startsWith('"')) {
    const trace = path === 'traceparent' && /^\w\w-(\w{32})-/.exec(value)?.[1];
    return Object.assign(link('', 'entries', { text: trace || `"${value}"` }, 'id'), { title: 'Find all events with this id' });
  }
  return Object.assign(link('', 'entries', { ...selection.and(`${path}=${value}`), offset: '' }), { title: printable(`Show only entries with ${path}=${value}`) });
}

/**
 * @param {string} message
 * @param {HTMLElement} shown is selected if the browser keeps the page from its clipboard, as it does without TLS
 */
function copyButton(message, shown) {
  const button = element('button', 'copy', 'Copy the message');
  button.addEventListener('click', async () => {
    const isCopied = await navigator.clipboard?.writeText(message).then(() => true, () => false);
    if (!isCopied) getSelection().selectAllChildren(shown);
    say(button, isCopied ? 'Copied' : 'Selected; press Ctrl+C');
  });
  return button;
}

/** @param {HTMLElement} place */
function blank(place) {
  place.classList.add('erased');
  place.querySelector('.opened')?.remove();
  place.querySelector('.message').replaceWith(element('span', 'message', 'erased'));
  for (const name of ['by', 'type']) place.querySelector(`.${name}`).replaceWith(element('span', name));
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
