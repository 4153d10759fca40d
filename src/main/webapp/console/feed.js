// Loads the rows of one selection: backwards in pages, and forwards as entries arrive.

import { call, json, Refused } from './api.js';
import { number, time } from './page.js';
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
  #logId = '';

  /** @type {number | null} the offset from which new entries are read; null before the first page */
  #head = null;

  /** @type {number | null} the offset at which older entries continue; null before the first page */
  older = null;
  hasOlder = false;
  isLoading = false;
  isTrimmed = false;
  isPaused = false;
  problem = '';
  #examined = 0;
  #oldestTime = 0;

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
   * @param {boolean} opensFirst for a link to one entry
   */
  async start(mayReadErasures, opensFirst) {
    await this.loadOlder();
    while (this.#head === null && await this.#rests(AGAIN_MS)) await this.loadOlder();
    if (opensFirst && this.selection.offset) /** @type {HTMLElement} */ (this.#rows.querySelector(`[data-offset="${this.selection.offset}"] button`))?.click();
    if (mayReadErasures) this.#followErasures(this.#head);
    while (this.selection.isOpenEnded && await this.#rests(this.problem ? AGAIN_MS : BETWEEN_POLLS_MS)) {
      if (!this.isPaused && !document.hidden) await this.#attempt(() => this.#loadNewer());
    }
  }

  stop() {
    this.#end.abort();
  }

  get isFull() {
    return this.#rows.children.length > MAX_ROWS - STEP;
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
      if (this.#head !== null && (status === 409 || status === 410)) return this.#reload(); // a restore, or a trim
      if (status >= 400 && status < 500 && status !== 429) this.stop();
      this.problem = status ? error.message : 'No answer from the node; trying again';
    }
    this.#changed();
  }

  /** @param {Record<string, string | number>} parameters */
  async #read(parameters) {
    const signal = AbortSignal.any([this.#end.signal, AbortSignal.timeout(Number(parameters.waitMs ?? 0) + ANSWER_MS)]);
    const answer = await call(this.selection.path(parameters), { signal, headers: this.#logId ? { 'Log-Id': this.#logId } : {} });
    this.#logId = answer.headers.get('Log-Id') ?? '';
    const page = await answer.json();
    signal.throwIfAborted();
    return page;
  }

  async loadOlder() {
    if (this.isLoading) return;
    this.isLoading = true;
    this.#changed();
    const deadline = Date.now() + SEARCH_MS;
    let wanted = STEP;
    await this.#attempt(async () => {
      for (let limit = STEP; wanted > 0 && Date.now() < deadline && (this.hasOlder || this.older === null); limit = MAX_ROWS) {
        const from = this.older ?? this.selection.offset;
        const page = await this.#read({ order: 'newest', limit, ...this.selection.range, ...(from === '' ? {} : { from }) });
        /** @type {Entry[]} */
        const found = page.entries.filter((/** @type {Entry} */ entry) => this.selection.has(entry));
        this.#head ??= page.entries.length > 0 ? page.entries[0].offset + 1 : page.committed;
        this.#rows.append(...found.slice(0, wanted).map(row));
        this.older = found.length > wanted ? found[wanted].offset : page.next;
        this.hasOlder = page.more || found.length > wanted;
        this.isTrimmed = page.trimmed === true;
        this.#examined += page.entries.filter((/** @type {Entry} */ entry) => entry.offset > this.older).length;
        this.#oldestTime = page.entries.at(-1)?.timestamp ?? this.#oldestTime;
        wanted -= found.length;
        this.#changed();
      }
    });
    this.isLoading = false;
    if (!this.#end.signal.aborted || this.problem) this.#changed();
  }

  async #loadNewer() {
    const page = await this.#read({ from: this.#head, limit: MAX_ROWS, waitMs: this.problem ? 0 : WAIT_MS });
    if (this.isPaused) return;
    if (page.entries.length === MAX_ROWS) return this.#reload(); // the newest entries matter more than all of them
    this.#head = page.next;
    const [since, until] = [this.selection.since, this.selection.until].map((at) => Date.parse(at));
    const isNew = (/** @type {Entry} */ entry) => this.selection.has(entry) && !(entry.timestamp < since || entry.timestamp >= until);
    this.#rows.prepend(...page.entries.filter(isNew).reverse().map(row));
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
    const { stream, by, text, since, until, offset } = this.selection;
    const count = this.#rows.children.length;
    const searched = (by || text) && this.hasOlder && this.#oldestTime ? `; searched ${number.format(this.#examined)} entries, back to ${time(this.#oldestTime)}` : '';
    if (this.problem) return this.problem;
    if (this.isLoading || this.older === null) return `Loading …${searched}`;
    const none = by || text || since || until || offset || this.hasOlder ? 'No entry matches'
      : stream ? `${stream} has no entries${stream.endsWith('*') ? '' : `; ${stream}* shows all streams that start like this`}` : 'The log has no entries yet';
    const shown = count === 0 ? none : `${this.hasOlder ? 'The newest' : count > 1 ? 'All' : ''} ${number.format(count)} ${count === 1 ? 'entry' : 'entries'}`.trim();
    const missing = offset && count > 0 && !this.#rows.querySelector(`[data-offset="${offset}"]`) ? `. Entry ${offset} is not among them` : '';
    const following = !this.selection.isOpenEnded ? '' : this.isPaused ? ' · paused' : ' · following';
    return `${shown}${offset && count > 0 ? ` up to offset ${offset}` : ''}${searched}${missing}${this.isTrimmed ? '. Older entries were trimmed' : ''}${following}`;
  }
}
