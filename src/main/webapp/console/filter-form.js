// The form of the view "Entries": shows a selection, and reads the one that is typed.

import { link } from './address.js';
import { $, digits, element, field, say } from './page.js';
import { Selection } from './selection.js';

const TIMES = ['since', 'until'];
const TEXTS = ['stream', 'by', 'text', 'offset'];

/** @type {Record<string, (year: number, month: number, day: number) => (Date | null)[]>} the two ends of each period, from today's date */
const PERIODS = {
  any: () => [null, null],
  today: (year, month, day) => [new Date(year, month, day), null],
  yesterday: (year, month, day) => [new Date(year, month, day - 1), new Date(year, month, day)],
  week: (year, month, day) => [new Date(year, month, day - 7), null],
  month: (year, month) => [new Date(year, month), null],
  'last-month': (year, month) => [new Date(year, month - 1), new Date(year, month)],
};

/** A line of an opened message, such as `"type": "refunded",`. */
const MEMBER = /^"([^"\\=]+)"\s*:\s*("(?:[^"\\]|\\.)*"|[\w.+-]+),?$/;

/** @param {string} name @returns {string[]} */
function endsOf(name) {
  const now = new Date();
  return PERIODS[name](now.getFullYear(), now.getMonth(), now.getDate()).map((end) => end?.toISOString().replace('.000', '') ?? '');
}

/** The values of the fields for a local date and its time of day. Midnight needs no time. @param {string} at */
function local(at) {
  const ms = Date.parse(at);
  if (Number.isNaN(ms)) return ['', ''];
  const [date, clock] = new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).split('T');
  return [date, clock === '00:00:00' ? '' : clock.replace(/:00$/, '')];
}

/** @param {string} text */
function unquoted(text) {
  try {
    return text.startsWith('"') ? JSON.parse(text) : text;
  } catch {
    return text;
  }
}

export class FilterForm {
  #shown = new Selection({});

  /** @param {() => boolean} submit returns whether the selection is valid */
  constructor(submit) {
    // On a phone, the entries come first.
    const narrow = matchMedia('(max-width: 45rem)');
    for (const zone of document.querySelectorAll('.zone')) say(zone, `(${Intl.DateTimeFormat().resolvedOptions().timeZone})`);
    $('filter').addEventListener('submit', (event) => {
      event.preventDefault();
      if (!submit() || !narrow.matches) return;
      $('search').removeAttribute('open');
      $('entries-state').focus();
    });
    $('positions').addEventListener('change', submit);
    $('period').addEventListener('change', () => {
      if (field('period').value === '') return;
      endsOf(field('period').value).forEach((at, i) => this.#showTime(TIMES[i], at));
      submit();
    });
    const fold = () => $('search').toggleAttribute('open', !narrow.matches);
    narrow.addEventListener('change', fold);
    fold();
  }

  /** @param {Selection} selection */
  show(selection) {
    this.#shown = selection;
    for (const name of TEXTS) field(name).value = selection[name];
    for (const name of TIMES) this.#showTime(name, selection[name]);
    field('where').value = '';
    field('period').value = Object.keys(PERIODS).find((name) => endsOf(name).join() === [selection.since, selection.until].join()) ?? '';
    field('positions').checked = selection.positions !== '';
    say($('searched'), [selection.title, (selection.since || selection.until) && 'a time'].filter(Boolean).join(', '));
    $('conditions').replaceChildren(...selection.where.map((condition) => {
      const chip = link(condition, 'entries', { ...selection, where: selection.where.filter((other) => other !== condition) });
      chip.append(element('span', 'soft', ' remove'));
      return chip;
    }));
    if (selection.isSearch || selection.since || selection.until) $('conditions').append(link('Clear the search', 'entries', {}, 'clear'));
  }

  /**
   * @param {string} name
   * @param {string} at
   */
  #showTime(name, at) {
    [field(name).value, field(`${name}-time`).value] = local(at);
  }

  /**
   * @param {Iterable<string>} known the paths in the loaded messages
   * @returns {Selection | null} null after the browser has pointed at a field that is incomplete
   */
  typed(known) {
    for (const name of TIMES) field(name).required = field(`${name}-time`).value !== '';
    const isValid = /** @type {HTMLFormElement} */ ($('filter')).checkValidity();
    if (!isValid) {
      $('search').setAttribute('open', '');
      /** @type {HTMLFormElement} */ ($('filter')).reportValidity();
    }
    for (const name of TIMES) field(name).required = false;
    if (!isValid) return null;
    let selection = new Selection({
      ...Object.fromEntries(TEXTS.map((name) => [name, field(name).value.trim()])),
      ...Object.fromEntries(TIMES.map((name) => [name, this.#time(name)])),
      offset: digits(field('offset').value),
      where: this.#shown.where,
      positions: field('positions').checked ? 'show' : '',
    });
    const pathOf = (/** @type {string} */ name) => [...known].filter((path) => `.${path}`.endsWith(`.${name}`)).sort((one, other) => one.length - other.length)[0] ?? name;
    const pasted = MEMBER.exec(selection.text);
    if (pasted) selection = new Selection({ ...selection.and(`${pathOf(pasted[1])}=${unquoted(pasted[2])}`), text: '' });
    const condition = field('where').value.trim();
    const [, name, value] = MEMBER.exec(condition) ?? /^([^=]*?)\s*==?\s*(.*)$/.exec(condition) ?? /^([^:]*?)\s*:\s*(.*)$/.exec(condition) ?? [];
    return condition ? new Selection(selection.and(name ? `${pathOf(name)}=${unquoted(value)}` : condition)) : selection;
  }

  /** Fields that were not edited keep their time: they have no milliseconds, and one hour of the year occurs twice. @param {string} name */
  #time(name) {
    const [date, clock] = [field(name).value, field(`${name}-time`).value];
    if ([date, clock].join() === local(this.#shown[name]).join()) return this.#shown[name];
    return date && new Date(`${date}T${clock || '00:00'}`).toISOString().replace('.000', '');
  }
}
