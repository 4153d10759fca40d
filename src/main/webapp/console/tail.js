// The list of entries: follows the end, pauses, jumps, and searches loaded entries.

import { follow, isForbidden, json, Refused } from './api.js';
import { indented, isJson } from './json.js';
import { element, number, say, time } from './page.js';

const MOST_ROWS = 1000;
const BEFORE_THE_END = 100;
const TOO_FAR_BEHIND = 20000;
const AGAIN_MS = 1000;
const SHOWN_EVENTS = ['entry', 'cut', 'trimmed', 'erased'];
const LEFT_OUT = { note: 'Erased entries are left out' };

const SELECTION = /^\{(?:"streams":"([^"]+)","before":(\d+)|"offset":(\d+))/;
const OF_CONSUMER = /^(consumer|failed):/;

/** The shown part of a message, in characters; a button fetches the rest. */
const SHOWN = 500;

export class Tail {
  /**
   * @param heard receives new entries
   * @param limited is called if the token may not read the whole log
   */
  constructor(rows, box, state, heard, limited) {
    this.rows = rows;
    this.box = box;
    this.state = state;
    this.heard = heard;
    this.limited = limited;
    this.level = 'local';
    /** The name of the shown stream, or a prefix with an asterisk; empty for the whole log. */
    this.stream = '';
    this.paused = false;
    this.search = '';
    this.next = null;
    /** New entries that are not shown yet. */
    this.held = [];
    this.drawing = null;
    this.run = new AbortController();
  }

  get isPrefix() {
    return this.stream.endsWith('*');
  }

  /** Follows the log or the stream from a little before its end. */
  showEnd({ start, end, committed, lag }) {
    this.reset(this.stream ? null : Math.max(start, end - BEFORE_THE_END));
    this.expects = this.stream !== '' || (this.level === 'committed' ? committed : end + (lag ?? 0)) > start;
    this.go(this.run.signal);
  }

  /** Finds the last entries of a stream in ever longer parts of the log, because others are between them. */
  async beforeTheEnd() {
    const { start, next: end } = await json(this.request('end'));
    for (let length = BEFORE_THE_END; ; length *= 10) {
      const from = Math.max(start, end - length);
      const { entries, next } = await json(this.request(from, BEFORE_THE_END));
      const isFull = entries.length === BEFORE_THE_END || next < end; // large messages or a long search end a page earlier
      if (isFull || from === start) return { from, hasEntries: entries.length > 0 };
    }
  }

  /** The path of a request for entries; without a limit, to follow them. */
  request(from, limit) {
    const most = limit ? `&limit=${limit}` : '';
    if (this.isPrefix) return `api/v1/entries?prefix=${encodeURIComponent(this.stream.slice(0, -1))}&from=${from}${most}`;
    return this.stream ? `api/v1/streams/${encodeURIComponent(this.stream)}?from=${from}${most}`
      : `api/v1/entries?from=${from}${most}&level=${this.level}`;
  }

  /** Shows the entries from an offset on, and stops following. */
  async jump(offset) {
    this.reset(offset);
    const { signal } = this.run;
    try {
      let page = await json(this.path);
      while (this.isPrefix && page.entries.length === 0 && page.next < page.committed && !signal.aborted) {
        page = await json(this.request(page.next, MOST_ROWS)); // the node searches only a part of the log for each request
      }
      if (signal.aborted) return; // another jump has started
      this.next = page.next;
      this.add([...(page.erased ? [LEFT_OUT] : []), ...page.entries.map(shortened)]);
      this.box.scrollTop = 0;
      this.problem = page.entries.length > 0 ? null
        : this.isPrefix ? `These streams have no entry from ${offset} on`
        : this.stream ? `The stream has no entry from ${offset} on` : `No entry at ${offset}: the log ends at ${page.end}`;
    } catch (e) {
      this.problem = e instanceof Refused ? e.message : 'No answer';
    }
    this.tell();
  }

  /** Shows the entries from a time on, and stops following. */
  async jumpToTime(date) {
    this.reset(null);
    const { signal } = this.run;
    const at = date.toISOString();
    try {
      const { next } = await json(this.request(0, 1).replace('from=0', `since=${at}&until=${at}`));
      if (!signal.aborted) await this.jump(next);
    } catch (e) {
      this.problem = e instanceof Refused ? e.message : 'No answer';
      this.tell();
    }
  }

  /** Removes all entries, and stops following. @param from null if it is not known yet */
  reset(from) {
    this.run.abort();
    this.run = new AbortController();
    this.rows.replaceChildren();
    this.held = [];
    this.problem = null;
    this.follows = false;
    this.wants = false;
    /** Whether entries are known to exist, or are still looked for. */
    this.expects = false;
    this.next = from;
    this.path = this.request(from ?? (this.isPrefix ? 'end' : 'last'), MOST_ROWS);
  }

  pause(now) {
    this.paused = now;
    this.draw();
  }

  /** Shows new entries, at most once for each frame. */
  draw() {
    this.drawing = null;
    if (!this.paused) {
      this.add(this.held);
      this.held = [];
    }
    this.tell();
  }

  filter(text) {
    this.search = text.toLowerCase();
    for (const row of this.rows.children) this.applyFilter(row);
    this.tell();
  }

  /** Skips entries if the log grows faster than the page can show them; not in a stream, whose next entry may be far away. */
  ends(cluster) {
    if (!this.stream && !this.paused && this.follows && cluster.end - this.next > TOO_FAR_BEHIND) {
      this.showEnd(cluster);
      this.add([{ note: 'Skipped entries: the log grows faster than this page can show' }]);
    }
  }

  async go(signal) {
    this.wants = true;
    while (!signal.aborted) {
      try {
        this.follows = true;
        this.tell();
        if (this.next === null) {
          const { from, hasEntries } = await this.beforeTheEnd();
          if (signal.aborted) return;
          this.expects = hasEntries;
          this.next = from;
          this.path = this.request(from, MOST_ROWS);
          this.tell();
        }
        await follow(this.request(this.next), signal, (events) => this.take(events));
      } catch (e) {
        if (signal.aborted) return;
        if (isForbidden(e)) return this.giveUp(e);
        this.problem = e instanceof Refused ? e.message : null;
      }
      this.follows = false;
      this.tell();
      await new Promise((done) => setTimeout(done, AGAIN_MS));
    }
  }

  giveUp(refusal) {
    this.follows = false;
    this.wants = false;
    this.problem = this.stream ? refusal.message : 'The whole log is not shown, because your token lacks the role log-reader';
    this.tell();
    if (!this.stream) this.limited();
  }

  take(events) {
    this.problem = null;
    const entries = events.filter(({ name }) => SHOWN_EVENTS.includes(name)).map(({ name, data }) => {
      if (name === 'erased') return LEFT_OUT;
      const told = JSON.parse(data);
      this.next = told.end ?? told.start ?? told.offset + 1;
      if (name === 'cut') return { note: `The log was truncated, and ends at ${told.end} now` };
      return name === 'trimmed' ? { note: `The log was trimmed, and starts at ${told.start} now` } : told;
    });
    const last = events.at(-1);
    if (this.isPrefix && last?.name === 'position') this.next = JSON.parse(last.data).next; // a new connection need not search again
    this.held = this.held.concat(entries.slice(-MOST_ROWS).map(shortened)).slice(-MOST_ROWS);
    this.drawing ??= requestAnimationFrame(() => this.draw());
    this.heard(entries.filter((entry) => !entry.note));
  }

  add(entries) {
    const atEnd = this.box.scrollHeight - this.box.scrollTop - this.box.clientHeight < 40;
    this.rows.append(...entries.map((entry) => this.row(entry)));
    for (const entry of entries) if (entry.erasure) this.blank(entry);
    while (this.rows.children.length > MOST_ROWS) this.rows.firstChild.remove();
    if (atEnd) this.box.scrollTop = this.box.scrollHeight;
  }

  /** Removes the messages that an erasure selects from the rows that were loaded before it. */
  blank({ message }) {
    const [, streams, before, offset] = SELECTION.exec(message) ?? [];
    const selects = (name) => (streams?.endsWith('*')
      ? name.startsWith(streams.slice(0, -1)) && OF_CONSUMER.test(name) === OF_CONSUMER.test(streams) : name === streams);
    for (const row of this.rows.querySelectorAll('li:not(.note, .erasure, .erased)')) {
      const at = row.querySelector('.offset').textContent;
      if (at === offset || (Number(at) < Number(before) && selects(row.querySelector('.stream')?.textContent ?? this.stream))) {
        row.classList.add('erased');
        row.querySelector('.message').textContent = '';
        for (const part of row.querySelectorAll('.by, button:not(.stream)')) part.remove();
        this.applyFilter(row);
      }
    }
  }

  row(entry) {
    const row = element('li', entry.note ? 'note' : '');
    if (entry.note) {
      row.append(element('span', 'message', entry.note));
    } else {
      const taken = element('time', '', time(entry.timestamp));
      taken.title = new Date(entry.timestamp).toLocaleString();
      row.append(element('span', 'offset', String(entry.offset)), taken);
      if (entry.stream && entry.stream !== this.stream) row.append(this.link(entry.stream));
      if (entry.by) row.append(element('bdi', 'by', `by ${entry.by}`));
      row.classList.toggle('erased', entry.erased === true);
      row.classList.toggle('erasure', entry.erasure === true);
      row.append(element('span', 'message', entry.message));
      if (entry.length > SHOWN || isJson(entry.message)) row.append(this.rest(entry, row));
    }
    this.applyFilter(row);
    return row;
  }

  /** A button that opens a stream. */
  link(stream) {
    const button = element('button', 'stream', stream);
    button.type = 'button';
    button.title = 'Show only this stream';
    return button;
  }

  /** A button that shows all of a message, indented if it is JSON; or its beginning as it is. */
  rest(entry, row) {
    const isLong = entry.length > SHOWN;
    const button = element('button', isLong ? '' : 'format');
    const show = (message, isWhole) => {
      row.querySelector('.message').textContent = isWhole ? indented(message) : message;
      button.textContent = isWhole ? 'Show less' : isLong ? `Show all ${number.format(entry.length)} characters` : 'Format JSON';
      button.onclick = () => (isWhole || !isLong ? show(entry.message, !isWhole)
        : json(`api/v1/entries/${entry.offset}`).then((whole) => show(whole.message, true), (e) => say(button, e.message)));
    };
    button.type = 'button';
    show(entry.message, false);
    return button;
  }

  applyFilter(row) {
    row.hidden = this.search !== '' && !row.querySelector('.message').textContent.toLowerCase().includes(this.search);
  }

  tell() {
    const shown = [...this.rows.children].filter((row) => !row.hidden).length;
    const found = this.search ? `, ${shown} match the search` : '';
    const doing = this.paused ? `Paused, ${this.held.length} new entries`
      : this.problem ? this.problem
      : this.follows && this.expects && this.rows.children.length === 0 ? 'Loading …'
      : this.follows && this.stream && this.next !== null && this.rows.children.length === 0
        ? (this.isPrefix ? 'These streams have no recent entries' : 'The stream has no entries')
      : this.follows && !this.stream && this.next === 0 ? 'The log is empty: append the first message above'
      : this.follows ? 'Following'
      : this.wants ? 'Not connected; trying again' : 'Not following';
    this.state.textContent = `${doing} · ${this.rows.children.length} loaded${found} · next offset ${this.next ?? '–'}`;
  }
}

/** Keeps only the shown part of a message, because a thousand long ones would not fit into a browser. */
function shortened(entry) {
  if (entry.note) return entry;
  return { ...entry, length: entry.message.length, message: entry.message.slice(0, SHOWN) };
}
