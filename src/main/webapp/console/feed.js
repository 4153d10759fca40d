// Loads the rows of one selection: backwards in pages, and forwards as entries arrive.

import { call, json, Refused } from './api.js';
import { number } from './page.js';
import { Paths } from './paths.js';
import { applyErasure, row } from './rows.js';

/** @typedef {import('./selection.js').Entry} Entry */

/** The rows that one step adds. */
const STEP = 100;
const MAX_ROWS = 1000;

/** A search pauses after this time, until the reader asks for more. */
const SEARCH_MS = 10_000;
const WAIT_MS = 20_000;
const ANSWER_MS = 15_000;
const AGAIN_MS = 1000;
const BETWEEN_POLLS_MS = 200;

const sleep = (/** @type {number} */ ms) => new Promise((done) => setTimeout(done, ms));

export class Feed {
  #rows;
  #changed;
  #reload;
  #end = new AbortController();

  /** @type {Record<string, string>} the headers for which a restored or reverted log refuses a read */
  #seen = {};

  /** @type {number | null} the offset from which new entries are read; null before the first page */
  #head = null;

  /** @type {number | null} the offset at which older entries continue; null before the first page */
  older = null;
  hasOlder = false;

  /** Whether the newest rows have made room for older ones. New entries are then not loaded. */
  hasNewer = false;
  isLoading = false;
  isTrimmed = false;
  isPaused = false;
  problem = '';
  #lacksErased = false;

  /** Of the values in the loaded messages. */
  paths = new Paths();

  /**
   * @param {import('./selection.js').Selection} selection
   * @param {HTMLElement} rows
   * @param {() => void} changed is called when the state has changed
   * @param {() => void} reload is called when this feed cannot continue without a gap
   */
  constructor(selection, rows, changed, reload) {
    this.selection = selection;
    this.#rows = rows;
    this.#changed = changed;
    this.#reload = reload;
  }

  /**
   * @param {boolean} mayReadErasures
   * @param {{ oldest?: number, newest?: number }} range the offsets of the rows that are loaded at once
   * @param {() => void} loaded is called when those rows are there
   */
  async start(mayReadErasures, { oldest, newest }, loaded) {
    const wasOpenEnded = this.selection.isOpenEnded;
    if (newest !== undefined) [this.older, this.hasOlder, this.hasNewer] = [newest, true, true];
    await this.loadOlder();
    while ((this.#head === null || this.older === null) && await this.#rests(AGAIN_MS)) await this.loadOlder();
    while (this.hasOlder && this.older >= oldest && this.#rows.children.length < MAX_ROWS && !this.problem && !this.#end.signal.aborted) await this.loadOlder();
    if (this.#end.signal.aborted) return;
    loaded();
    if (mayReadErasures) this.#followErasures(this.#head);
    while (this.selection.isOpenEnded && await this.#rests(this.problem ? AGAIN_MS : BETWEEN_POLLS_MS)) {
      if (!this.isPaused && !this.hasNewer && !document.hidden) await this.#attempt(() => this.#loadNewer());
    }
    // The period has ended, perhaps while the page was paused or hidden.
    if (wasOpenEnded && !this.hasNewer && !this.#end.signal.aborted) this.#reload();
  }

  stop() {
    this.#end.abort();
  }

  /** Removes the rows that a trim has deleted. @param {number} start of the log */
  trim(start) {
    const gone = [...this.#rows.children].filter((one) => Number(/** @type {HTMLElement} */ (one).dataset.offset) < start);
    if (gone.length === 0) return;
    for (const one of gone) one.remove();
    [this.hasOlder, this.isTrimmed] = [false, true];
    this.#changed();
  }

  /** @param {number} ms @returns {Promise<boolean>} false once the feed has stopped */
  async #rests(ms) {
    await sleep(ms);
    return !this.#end.signal.aborted;
  }

  /** @param {() => Promise<void>} step */
  async #attempt(step) {
    try {
      await step();
      this.problem = '';
    } catch (error) {
      if (this.#end.signal.aborted) return;
      const status = error instanceof Refused ? error.status : 0;
      if (this.#head !== null && (status === 409 || status === 410)) return this.#reload(); // a restore, a revert or a trim
      if (status >= 400 && status < 500 && status !== 429) this.stop();
      this.problem = status ? error.message : 'No answer from the node';
    }
    this.#changed();
  }

  /** @param {Record<string, string | number>} parameters */
  async #read(parameters) {
    const ending = new AbortController(); // older browsers lack AbortSignal.any
    const end = () => ending.abort();
    const timer = setTimeout(end, Number(parameters.waitMs ?? 0) + ANSWER_MS);
    this.#end.signal.addEventListener('abort', end);
    try {
      const answer = await call(this.selection.path(parameters), { signal: ending.signal, headers: this.#seen });
      for (const name of ['Log-Id', 'Log-Last-Entry']) if (answer.headers.has(name)) this.#seen[name] = answer.headers.get(name);
      const page = await answer.json();
      this.#end.signal.throwIfAborted();
      return page;
    } finally {
      clearTimeout(timer);
      this.#end.signal.removeEventListener('abort', end);
    }
  }

  /** @param {Entry[]} entries */
  #rowsOf(entries) {
    return entries.map((entry) => row(entry, this.selection, (path) => this.paths.note(path)));
  }

  async loadOlder() {
    if (this.isLoading) return;
    this.isLoading = true;
    this.#changed();
    const deadline = Date.now() + SEARCH_MS;
    let wanted = STEP;
    await this.#attempt(async () => {
      this.#head ??= (await this.#read({ from: 'end', limit: 1 })).next;
      while (wanted > 0 && Date.now() < deadline && (this.hasOlder || this.older === null)) {
        const from = this.older ?? Math.min(this.#head - 1, this.selection.offset === '' ? Infinity : Number(this.selection.offset));
        const page = await this.#read({ order: 'newest', limit: wanted, from, ...this.selection.range });
        this.#rows.append(...this.#rowsOf(page.entries));
        while (this.#rows.children.length > MAX_ROWS) {
          this.#rows.firstElementChild.remove();
          this.hasNewer = true;
        }
        this.older = page.next;
        this.hasOlder = page.more;
        this.isTrimmed = page.trimmed === true;
        this.#lacksErased ||= page.erased === true;
        wanted -= page.entries.length;
        this.#changed();
      }
    });
    this.isLoading = false;
    if (!this.#end.signal.aborted || this.problem) this.#changed();
  }

  async #loadNewer() {
    const page = await this.#read({ from: this.#head, limit: MAX_ROWS, waitMs: this.problem ? 0 : WAIT_MS });
    if (this.isPaused || this.hasNewer) return;
    if (page.entries.length === MAX_ROWS) return this.#reload(); // the newest entries matter more than all of them
    this.#head = page.next;
    const [since, until] = [this.selection.since, this.selection.until].map((at) => Date.parse(at));
    const isNew = (/** @type {Entry} */ entry) => !(entry.timestamp < since || entry.timestamp >= until);
    this.#rows.prepend(...this.#rowsOf(page.entries.filter(isNew).reverse()));
    while (this.#rows.children.length > MAX_ROWS && !this.isLoading) {
      const last = /** @type {HTMLElement} */ (this.#rows.lastElementChild);
      this.older = Number(last.dataset.offset);
      this.hasOlder = true;
      last.remove();
    }
  }

  /** @param {number} from */
  async #followErasures(from) {
    let next = from;
    while (await this.#rests(AGAIN_MS)) {
      const page = document.hidden ? null : await json(`api/v1/streams/log:erasures?from=${next}`).catch(() => null);
      next = page?.next ?? next;
      for (const entry of page?.entries ?? []) if (entry.erasure && !this.#end.signal.aborted) applyErasure(this.#rows, entry);
    }
  }

  /** One line on what is shown. */
  get state() {
    const { stream, isSearch, since, until, offset } = this.selection;
    const count = this.#rows.children.length;
    const searched = isSearch && this.hasOlder ? `; searched back to offset ${number.format(this.older + 1)}` : '';
    if (this.problem) return this.problem;
    if (this.isLoading || this.older === null) return `Loading …${searched}`;
    const none = isSearch || since || until || offset || this.hasOlder ? 'No entry matches'
      : stream ? `${stream} has no entries${stream.endsWith('*') || this.isTrimmed ? '' : `; ${stream}* shows all streams that start like this`}` : `The log has no entries${this.isTrimmed ? '' : ' yet'}`;
    const shown = count === 0 ? none : `${this.hasNewer ? '' : this.hasOlder ? 'The newest' : count > 1 ? 'All' : ''} ${number.format(count)} ${count === 1 ? 'entry' : 'entries'}`.trim();
    const omitted = `${this.isTrimmed ? '. Older entries were trimmed' : ''}${this.#lacksErased ? '. Erased entries cannot be searched' : ''}${count === 0 ? this.selection.hint : ''}`;
    if (this.hasNewer) return `${count === 0 ? 'No entry' : shown}; newer ones are not on this page${searched}${omitted}`;
    const missing = offset && count > 0 && !this.#rows.querySelector(`[data-offset="${offset}"]`) ? `. Entry ${offset} is not among them` : '';
    const following = !this.selection.isOpenEnded ? '' : this.isPaused ? ' · paused' : ' · following';
    return `${shown}${offset && count > 0 ? ` up to offset ${offset}` : ''}${searched}${missing}${omitted}${following}`;
  }
}
