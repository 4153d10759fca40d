// The entries that an address selects. The node selects by stream and time; the page selects by writer and text.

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

const STREAMS = /^(?!\.{1,2}$)([\w.~:-]{0,200}\*?)$/;

export class Selection {
  /** @param {Record<string, string>} parameters of the address */
  constructor({ stream = '', since = '', until = '', by = '', text = '', positions = '', offset = '' }) {
    /** A name, or a prefix with *; empty for the whole log. */
    this.stream = stream === '*' ? '' : stream;
    this.since = since;
    this.until = until;
    this.by = by;
    this.text = text;
    this.positions = positions;
    /** The newest entry to show. */
    this.offset = offset;
  }

  /** Empty unless the address is wrong. */
  get fault() {
    if (!STREAMS.test(this.stream)) return 'A stream has the characters A-Z a-z 0-9 - _ . ~ : and a prefix ends with *';
    if ([this.since, this.until].some((at) => at && Number.isNaN(Date.parse(at)))) return 'The address has an invalid time';
    if (Date.parse(this.since) >= Date.parse(this.until)) return '"From" must be earlier than "Before"';
    return /^\d{0,15}$/.test(this.offset) ? '' : 'An offset is a whole number';
  }

  /** Returns whether new entries can join the selection. */
  get isOpenEnded() {
    return this.offset === '' && (this.until === '' || Date.parse(this.until) > Date.now());
  }

  /** @param {Record<string, string | number>} parameters of the read */
  path(parameters) {
    const isOne = this.stream !== '' && !this.stream.endsWith('*');
    const which = this.stream === '' ? { level: 'committed' } : { ...(isOne ? {} : { prefix: this.stream.slice(0, -1) }), erased: 'show' };
    const query = new URLSearchParams(Object.entries({ ...which, ...parameters }).map(([name, value]) => [name, String(value)]));
    return `api/v1/${isOne ? `streams/${this.stream}` : 'entries'}?${query}`;
  }

  /** The range of time, as parameters of a read. */
  get range() {
    return Object.fromEntries([['since', this.since], ['until', this.until]].filter(([, at]) => at).map(([name, at]) => [name, new Date(at).toISOString()]));
  }

  /** @param {Entry} entry */
  has({ stream = '', by = '', message, offset }) {
    const isHidden = stream.startsWith('consumer:') && !this.positions && !OF_CONSUMER.test(this.stream) && String(offset) !== this.offset;
    return !isHidden && (this.by === '' || by === this.by) && (this.text === '' || `${stream}\n${message}\n${unescaped(message)}`.toLowerCase().includes(this.text.toLowerCase()));
  }
}

/** An opened message shows the characters that JSON has escaped; empty if there are none. @param {string} message */
function unescaped(message) {
  return message.includes('\\') ? message.replace(/\\(u[0-9a-fA-F]{4}|["\\/])/g, (escape) => JSON.parse(`"${escape}"`)) : '';
}
