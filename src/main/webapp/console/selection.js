// The entries that an address selects. The node applies all of it.

import { OF_CONSUMER } from './rights.js';

/**
 * @typedef {object} Entry
 * @property {number} offset
 * @property {number} timestamp
 * @property {string} message
 * @property {string} [stream]
 * @property {string} [by]
 * @property {boolean} [erased]
 * @property {boolean} [erasure]
 */

/** @typedef {Record<string, string | number | string[]>} Parameters */

const STREAMS = /^(?!\.{1,2}$)([\w.~:-]{0,200}\*?)$/;

export class Selection {
  /** @param {Record<string, any>} parameters of the address */
  constructor({ stream = '', since = '', until = '', by = '', text = '', where = [], positions = '', offset = '' }) {
    /** @type {string} a name, or a prefix with *; empty for the whole log */
    this.stream = stream === '*' ? '' : stream;
    /** @type {string} */
    this.since = since;
    /** @type {string} */
    this.until = until;
    /** @type {string} */
    this.by = by;
    /** @type {string} */
    this.text = text;
    /** @type {string[]} conditions such as type=refunded */
    this.where = where;
    /** @type {string} */
    this.positions = positions;
    /** @type {string} the newest entry to show */
    this.offset = offset;
  }

  /** Empty unless the address is wrong. */
  get fault() {
    if (!STREAMS.test(this.stream)) return 'A stream has the characters A-Z a-z 0-9 - _ . ~ : and a prefix ends with *';
    if ([this.since, this.until].some((at) => at && Number.isNaN(Date.parse(at)))) return 'The address has an invalid time';
    if (Date.parse(this.since) >= Date.parse(this.until)) return '"From" must be earlier than "Before". For one day, give the next day as "Before"';
    return /^\d{0,15}$/.test(this.offset) ? '' : 'An offset is a whole number';
  }

  /** Returns whether new entries can join the selection. */
  get isOpenEnded() {
    return this.offset === '' && (this.until === '' || Date.parse(this.until) > Date.now());
  }

  get isSearch() {
    return this.by !== '' || this.text !== '' || this.where.length > 0;
  }

  /** A sentence on why the conditions may match nothing; empty if they look right. */
  get hint() {
    if (this.where.some((condition) => /=.*[\s,;&][^\s=]+\s*=/.test(condition))) return '. Enter one condition at a time';
    const paths = this.where.map((condition) => condition.split('=')[0]);
    return new Set(paths).size < paths.length ? '. All conditions must match, also two on one field' : '';
  }

  /** The texts to highlight. */
  get hits() {
    return [this.text, ...this.where.map((condition) => condition.slice(condition.indexOf('=') + 1))].filter(Boolean);
  }

  /** For the title of the tab. */
  get title() {
    return [this.stream, this.by && `by ${this.by}`, ...this.where, this.text, this.offset && `offset ${this.offset}`].filter(Boolean).join(', ');
  }

  /**
   * The parameters of this address with a further condition.
   * @param {string} condition
   * @returns {Parameters}
   */
  and(condition) {
    const { stream, since, until, by, text, positions, offset } = this;
    return { stream, since, until, by, text, positions, offset, where: [...new Set([...this.where, condition])] };
  }

  /** @param {Parameters} parameters of the read */
  path(parameters) {
    const isOne = this.stream !== '' && !this.stream.endsWith('*');
    const prefix = this.stream.slice(0, -1);
    const hasPositions = !isOne && 'consumer:'.startsWith(prefix) && !OF_CONSUMER.test(prefix);
    const all = {
      ...(this.stream === '' ? { level: 'committed' } : { prefix: isOne ? '' : prefix, erased: this.isSearch ? '' : 'show' }),
      where: this.where, contains: this.text, by: this.by, case: this.hits.length > 0 ? 'ignore' : '',
      positions: hasPositions && !this.positions ? 'hide' : '',
      ...parameters,
    };
    const pairs = Object.entries(all).flatMap(([name, values]) => [values].flat().map((value) => [name, String(value)]));
    return `api/v1/${isOne ? `streams/${this.stream}` : 'entries'}?${new URLSearchParams(pairs.filter(([, value]) => value !== ''))}`;
  }

  /** The range of time, as parameters of a read. */
  get range() {
    return Object.fromEntries([['since', this.since], ['until', this.until]].filter(([, at]) => at).map(([name, at]) => [name, new Date(at).toISOString()]));
  }

  /** The range of time and offsets, for a read that goes forwards. */
  get whole() {
    return { ...this.range, before: this.offset && Number(this.offset) + 1 };
  }
}
