// The view "Entries". The address holds the whole selection, so the form only changes the address.

import { address, link } from './address.js';
import { copy, copyText } from './curl.js';
import { download } from './download.js';
import { Feed } from './feed.js';
import { $, element, field, say } from './page.js';
import { OF_CONSUMER, Rights } from './rights.js';
import { Selection } from './selection.js';
import { streamsWith } from './streams.js';

const TIMES = ['since', 'until'];
const TEXTS = ['stream', 'by', 'text', 'offset'];

/** The value of a field for a local time. @param {string} at */
function local(at) {
  const ms = Date.parse(at);
  return Number.isNaN(ms) ? '' : new Date(ms - new Date(ms).getTimezoneOffset() * 60_000).toISOString().slice(0, 19).replace(/:00$/, '');
}

export class EntriesView {
  /** @type {Feed | null} */
  #feed = null;
  #rights = new Rights();
  #selection = new Selection({});
  #downloading = new AbortController();
  #listings = 0;

  /** The addresses of the last download, and of the last step to older entries. */
  #downloaded = '';
  #paged = '';

  constructor() {
    for (const zone of document.querySelectorAll('.zone')) say(zone, `(${Intl.DateTimeFormat().resolvedOptions().timeZone})`);
    $('filter').addEventListener('submit', (event) => {
      event.preventDefault();
      this.#submit();
    });
    $('positions').addEventListener('change', () => this.#submit());
    $('stream').addEventListener('input', () => this.#listStreams(field('stream').value.trim().replace('*', '')));
    $('pause').addEventListener('click', () => this.#pause(!this.#feed?.isPaused));
    // An open row must not move away under the reader.
    $('entries').addEventListener('click', ({ target }) => /** @type {Element} */ (target).matches('button') && this.#pause(true));
    $('older').addEventListener('click', () => {
      if (this.#feed.isFull) location.hash = this.#paged = address('entries', { ...this.#selection, offset: this.#feed.older });
      else this.#feed.loadOlder();
    });
    $('download').addEventListener('click', () => {
      this.#submit();
      this.#downloading.abort();
      this.#downloading = new AbortController();
      const typed = this.#typed();
      this.#downloaded = location.hash;
      if (!typed.fault) download(typed, this.#downloading.signal, (text) => say($('downloaded'), text));
    });
    $('copy-link').addEventListener('click', async () => {
      say($('downloaded'), await copyText(field('entries-command'), location.href) ? 'The link is copied.' : 'Copy the selected link.');
    });
    $('entries-curl').addEventListener('click', () => {
      copy(field('entries-command'), this.#selection.path(this.#selection.range), "-H 'Accept: application/x-ndjson'");
    });
  }

  #typed() {
    return new Selection({
      ...Object.fromEntries(TEXTS.map((name) => [name, field(name).value.trim()])),
      ...Object.fromEntries(TIMES.map((name) => [name, this.#time(name)])),
      positions: field('positions').checked ? 'show' : '',
    });
  }

  /** A field that was not edited keeps its time: the field has no milliseconds, and one hour of the year occurs twice. @param {string} name */
  #time(name) {
    const { value } = field(name);
    return value === local(this.#selection[name]) ? this.#selection[name] : value && new Date(value).toISOString().replace('.000', '');
  }

  #submit() {
    location.hash = address('entries', { ...this.#typed() });
  }

  /**
   * @param {Record<string, string>} parameters
   * @param {Rights} rights
   */
  show(parameters, rights) {
    this.#rights = rights;
    const own = rights.patterns('reader').filter((pattern) => !OF_CONSUMER.test(pattern) && rights.may('reader', pattern));
    const selection = new Selection({ ...parameters, stream: parameters.stream || (rights.has('log-reader') ? '' : own[0] ?? '') });
    for (const name of TEXTS) field(name).value = selection[name];
    for (const name of TIMES) field(name).value = local(selection[name]);
    field('positions').checked = selection.positions !== '';
    $('entries-command').hidden = true;
    if (location.hash !== this.#downloaded) say($('downloaded'), '');
    this.#selection = selection;
    this.#listStreams(selection.stream.replace('*', ''));
    this.#load();
  }

  #load() {
    this.hide();
    $('entries').replaceChildren();
    const { stream, fault } = this.#selection;
    const refusal = fault || (this.#rights.may('reader', stream) ? '' : `Your token may not read ${stream || 'the whole log'}`);
    $('entry-tools').hidden = refusal !== '';
    if (refusal) {
      $('older').hidden = true;
      return say($('entries-state'), refusal);
    }
    const feed = new Feed(this.#selection, $('entries'), () => feed === this.#feed && this.#draw(), () => feed === this.#feed && this.#load());
    this.#feed = feed;
    feed.start(this.#rights.may('reader', 'log:erasures'), location.hash !== this.#paged);
  }

  hide() {
    this.#feed?.stop();
    this.#feed = null;
  }

  /** @param {boolean} isPaused */
  #pause(isPaused) {
    if (this.#feed === null) return;
    this.#feed.isPaused = isPaused;
    this.#draw();
  }

  #draw() {
    const { state, hasOlder, isPaused, selection } = this.#feed;
    say($('entries-state'), state);
    $('older').hidden = !hasOlder;
    $('pause').hidden = !selection.isOpenEnded;
    say($('pause'), isPaused ? 'Resume' : 'Pause');
  }

  /**
   * @param {string} prefix
   * @param {string} after
   */
  async #listStreams(prefix, after = '') {
    const listing = ++this.#listings;
    const withConsumers = OF_CONSUMER.test(prefix) || field('positions').checked;
    const mayList = this.#rights.maySome('reader') && /^[\w.~:-]{0,200}$/.test(prefix);
    const { choices, next } = await (mayList ? streamsWith(prefix, after, withConsumers) : Promise.reject()).catch(() => ({ choices: [], next: '' }));
    if (listing !== this.#listings) return;
    const own = this.#rights.has('log-reader') ? [''] : this.#rights.patterns('reader').filter((pattern) => !OF_CONSUMER.test(pattern));
    const wider = /^(.*[-:._])[^-:._]+$/.exec(prefix)?.slice(1).map((kind) => `${kind}*`) ?? [];
    const offered = [...new Set([...own, ...wider, ...(prefix && choices.length > 1 ? [`${prefix}*`] : []), ...choices])]
      .filter((stream) => this.#rights.may('reader', stream));
    const more = Object.assign(element('button', '', 'More streams'), { type: 'button', onclick: () => this.#listStreams(prefix, next) });
    $('streams').replaceChildren(...offered.map((stream) => {
      const choice = link(stream || 'The whole log', 'entries', { ...this.#selection, stream, offset: '' });
      if (stream === this.#selection.stream) choice.setAttribute('aria-current', 'true');
      return choice;
    }), ...(next ? [more] : []));
    if (after) /** @type {HTMLElement} */ ($('streams').lastElementChild)?.focus();
  }
}
