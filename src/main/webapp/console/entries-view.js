// The view "Entries". The address holds the whole selection, so the form only changes the address.

import { address, link } from './address.js';
import { copy, copyText } from './curl.js';
import { download } from './download.js';
import { Feed } from './feed.js';
import { FilterForm } from './filter-form.js';
import { $, element, entitle, field, say } from './page.js';
import { forgetPlace, rememberedPlace, rememberPlace, returnTo } from './place.js';
import { OF_CONSUMER, Rights } from './rights.js';
import { keepingThePlace, keepReachable, listenToKeys } from './row-keys.js';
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

  /** The address of the last download or copy. Its result stays while the view loads that address. */
  #exported = '';

  /** Such a link disappears, and would take the focus with it. */
  #hasFollowedLink = false;

  /** @type {number | null} of the log, when the page has last heard of it */
  #start = null;

  constructor() {
    if (/** @type {PerformanceNavigationTiming} */ (performance.getEntriesByType('navigation')[0])?.type === 'reload') forgetPlace();
    history.scrollRestoration = 'manual';
    listenToKeys();
    addEventListener('click', ({ target }) => {
      const used = /** @type {Element} */ (target).closest('a');
      if (this.#feed && used) rememberPlace(used);
      this.#hasFollowedLink = Boolean(used?.closest('#entries, #conditions, #streams'));
    });
    $('stream').addEventListener('input', () => this.#listStreams(field('stream').value.trim().replace('*', '')));
    $('pause').addEventListener('click', () => this.#pause(!this.#feed?.isPaused));
    // An open row must not move away under the reader.
    $('entries').addEventListener('click', ({ target }) => /** @type {Element} */ (target).closest('button') && this.#pause(true));
    $('older').addEventListener('click', () => keepingThePlace(() => this.#feed.loadOlder()));
    $('newest').addEventListener('click', () => {
      forgetPlace();
      this.#load();
      $('entries-state').focus();
    });
    $('download').addEventListener('click', () => this.#submit() && this.#download(null));
    $('download-csv').addEventListener('click', () => this.#submit() && this.#spreadsheet.open(this.#selection));
    $('copy-link').addEventListener('click', async () => {
      if (!this.#submit()) return;
      this.#exported = location.hash;
      say($('downloaded'), await copyText(field('entries-command'), location.href) ? 'The link is copied.' : 'Copy the selected link.');
    });
    $('entries-curl').addEventListener('click', () => {
      if (!this.#submit()) return;
      this.#exported = location.hash;
      copy(field('entries-command'), this.#selection.path(this.#selection.whole), "-H 'Accept: application/x-ndjson'");
    });
  }

  /** @returns {boolean} whether the form has a valid selection */
  #submit() {
    const typed = this.#form.typed(this.#paths);
    if (typed === null) return false;
    rememberPlace($('filter'));
    this.#selection = new Selection({ ...typed, stream: typed.stream || this.#defaultStream() });
    this.#form.show(typed);
    location.hash = address('entries', { ...typed });
    return !typed.fault;
  }

  /** @param {import('./selection.js').Parameters | null} csv */
  #download(csv) {
    this.#downloading.abort();
    this.#downloading = new AbortController();
    this.#exported = location.hash;
    download(this.#selection, csv, this.#downloading.signal, (text) => say($('downloaded'), text));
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
    const followedLink = this.#hasFollowedLink;
    this.#hasFollowedLink = false;
    const selection = new Selection({ ...parameters, stream: parameters.stream || this.#defaultStream() });
    this.#form.show(selection);
    if (selection.title) entitle('subject', selection.title);
    if (location.hash !== this.#exported) {
      $('entries-command').hidden = true;
      say($('downloaded'), '');
    }
    this.#selection = selection;
    this.#listStreams(selection.stream.replace('*', ''));
    if (!rememberedPlace()) scrollTo(0, 0);
    this.#load(rememberedPlace());
    if (followedLink) $('entries-state').focus({ preventScroll: true });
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
      $('newest').hidden = true;
      return say($('entries-state'), refusal);
    }
    const feed = new Feed(this.#selection, $('entries'), () => feed === this.#feed && this.#draw(), () => feed === this.#feed && this.#load());
    this.#feed = feed;
    feed.start(this.#rights.may('reader', 'log:erasures'), place ?? {}, () => {
      if (place) returnTo(place);
      else if (this.#selection.offset !== '') $('entries').querySelector(`[data-offset="${this.#selection.offset}"]`)?.querySelector('button')?.click();
    });
  }

  /** @param {{ start: number }} cluster */
  draw({ start }) {
    if (this.#feed && this.#start !== null && start !== this.#start) this.#listStreams(this.#selection.stream.replace('*', ''));
    this.#start = start;
    this.#feed?.trim(start);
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
    const { state, hasOlder, hasNewer, isPaused, selection, paths } = this.#feed;
    if (paths.all.size > 0) this.#paths = paths.all;
    keepReachable();
    say($('entries-state'), state);
    $('older').hidden = !hasOlder;
    $('newest').hidden = !hasNewer;
    $('pause').hidden = !selection.isOpenEnded || hasNewer;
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
