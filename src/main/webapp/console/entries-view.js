// The view "Entries". The address holds the whole selection, so the form only changes the address.

import { address, link } from './address.js';
import { copy, copyText } from './curl.js';
import { download } from './download.js';
import { Feed } from './feed.js';
import { FilterForm } from './filter-form.js';
import { $, element, entitle, field, say } from './page.js';
import { rememberedPlace, rememberPlace, returnTo } from './place.js';
import { OF_CONSUMER, Rights } from './rights.js';
import { keepReachable, listenToKeys } from './row-keys.js';
import { Selection } from './selection.js';
import { SpreadsheetDialog } from './spreadsheet.js';
import { streamsWith } from './streams.js';

export class EntriesView {
  /** @type {Feed | null} */
  #feed = null;
  #rights = new Rights();
  #selection = new Selection({});
  #downloading = new AbortController();
  #listings = 0;
  #form = new FilterForm(() => this.#submit());
  #spreadsheet = new SpreadsheetDialog((csv) => this.#download(csv));

  /** @type {Set<string>} the paths in the messages that were loaded last */
  #paths = new Set();

  /** The addresses of the last download, and of the last step to older entries. */
  #downloaded = '';
  #paged = '';

  constructor() {
    history.scrollRestoration = 'manual';
    listenToKeys();
    addEventListener('click', ({ target }) => this.#feed && /** @type {Element} */ (target).closest('a') && rememberPlace(/** @type {Element} */ (target)));
    $('stream').addEventListener('input', () => this.#listStreams(field('stream').value.trim().replace('*', '')));
    $('pause').addEventListener('click', () => this.#pause(!this.#feed?.isPaused));
    // An open row must not move away under the reader.
    $('entries').addEventListener('click', ({ target }) => /** @type {Element} */ (target).closest('button') && this.#pause(true));
    $('older').addEventListener('click', () => {
      if (this.#feed.isFull) location.hash = this.#paged = address('entries', { ...this.#selection, offset: this.#feed.older });
      else this.#feed.loadOlder();
    });
    $('download').addEventListener('click', () => this.#submit() && this.#download(null));
    $('download-csv').addEventListener('click', () => {
      const before = location.hash;
      if (!this.#submit()) return;
      this.#spreadsheet.open();
      if (location.hash === before) this.#spreadsheet.offer(this.#paths);
    });
    $('copy-link').addEventListener('click', async () => {
      say($('downloaded'), await copyText(field('entries-command'), location.href) ? 'The link is copied.' : 'Copy the selected link.');
    });
    $('entries-curl').addEventListener('click', () => {
      copy(field('entries-command'), this.#selection.path(this.#selection.whole), "-H 'Accept: application/x-ndjson'");
    });
  }

  /** @returns {boolean} whether the form has a valid selection */
  #submit() {
    const typed = this.#form.typed(this.#paths);
    if (typed === null) return false;
    rememberPlace($('filter'));
    this.#selection = typed;
    this.#form.show(typed);
    location.hash = address('entries', { ...typed });
    return !typed.fault;
  }

  /** @param {import('./selection.js').Parameters | null} csv */
  #download(csv) {
    this.#downloading.abort();
    this.#downloading = new AbortController();
    this.#downloaded = location.hash;
    const stream = this.#selection.stream || this.#defaultStream();
    download(new Selection({ ...this.#selection, stream }), csv, this.#downloading.signal, (text) => say($('downloaded'), text));
  }

  /** The whole log, or else the first streams that the token may read. */
  #defaultStream() {
    const own = this.#rights.patterns('reader').filter((pattern) => !OF_CONSUMER.test(pattern) && this.#rights.may('reader', pattern));
    return this.#rights.has('log-reader') ? '' : own[0] ?? '';
  }

  /**
   * @param {Record<string, any>} parameters
   * @param {Rights} rights
   */
  show(parameters, rights) {
    this.#rights = rights;
    const selection = new Selection({ ...parameters, stream: parameters.stream || this.#defaultStream() });
    this.#form.show(selection);
    if (selection.title) entitle('subject', selection.title);
    $('entries-command').hidden = true;
    if (location.hash !== this.#downloaded) say($('downloaded'), '');
    this.#selection = selection;
    this.#listStreams(selection.stream.replace('*', ''));
    if (!rememberedPlace()) scrollTo(0, 0);
    this.#load(rememberedPlace());
  }

  /** @param {import('./place.js').Place | null} place */
  #load(place = null) {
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
    const opensFirst = this.#selection.offset !== '' && location.hash !== this.#paged;
    feed.start(this.#rights.may('reader', 'log:erasures'), place?.oldest, () => {
      if (place) returnTo(place);
      else if (opensFirst) $('entries').querySelector(`[data-offset="${this.#selection.offset}"]`)?.querySelector('button')?.click();
    });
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
    const { state, hasOlder, isPaused, selection, paths } = this.#feed;
    if (paths.size > 0) this.#paths = paths;
    this.#spreadsheet.offer(paths);
    keepReachable();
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
      const choice = link(stream || 'All streams', 'entries', { ...this.#selection, stream, offset: '' });
      if (stream === this.#selection.stream) choice.setAttribute('aria-current', 'true');
      return choice;
    }), ...(next ? [more] : []));
    if (after) /** @type {HTMLElement} */ ($('streams').lastElementChild)?.focus();
  }
}
