// The consumers, from the newest entries of their streams consumer:NAME.

import { isForbidden, json, Refused } from './api.js';
import { element, list, number, say } from './page.js';

const POSITIONS = 'consumer:';
const FAILED = 'failed:';
const STREAMS = /^(?!\.{1,2}$)([\w.~:-]{1,200}|[\w.~:-]{0,200}\*)$/;
const OWNER = /^[!-~]{0,300}$/;
const MAX_CONSUMERS = 100;
const PERIOD_MS = 3000;

/** The pages that one refresh examines for a consumer. The next refresh continues the search. */
const MAX_PAGES = 3;

/** The limit of names, with those of deleted consumers. */
const MAX_NAMES = 1000;

/** The records of failed entries that the console counts, if the position lacks their number. */
const MAX_COUNTED = 100;

/** The age from which an unread entry is marked. */
const BEHIND_MS = 60_000;

export class Consumers {
  /** By name: the newest entry of the consumer's stream, and the search for the first entry behind its position. */
  #known = new Map();
  #section;

  /** @param {HTMLElement} section stays hidden while the log has no consumer */
  constructor(section) {
    this.#section = section;
  }

  /** Refreshes regularly, while the page is visible and reaches its node. */
  async watch(isReachable) {
    try {
      if (!document.hidden && isReachable()) await this.#refresh();
    } catch (error) {
      say(this.#section.querySelector('p'), `Not up to date: ${error.message}`);
    }
    setTimeout(() => this.watch(isReachable), isReachable() ? PERIOD_MS : PERIOD_MS / 10);
  }

  async #refresh() {
    const { streams } = await json(`api/v1/streams?prefix=${POSITIONS}&limit=${MAX_NAMES}`);
    const failed = await json(`api/v1/streams?prefix=${FAILED}&limit=${MAX_NAMES}`);
    const lastFailed = new Map(failed.streams.map(({ name, last }) => [name.slice(FAILED.length), last]));
    const shown = [];
    const known = new Map();
    for (const { name, last } of streams) {
      if (shown.length > MAX_CONSUMERS) break;
      const before = this.#known.get(name);
      const consumer = before?.offset === last ? before : await read(name);
      known.set(name, consumer);
      if (!consumer.isDeleted) shown.push(consumer);
      if (consumer.stored) {
        await search(consumer);
        await count(consumer, before, lastFailed.get(consumer.name) ?? -1);
      }
    }
    this.#known = known;
    this.#section.hidden = shown.length === 0;
    list(this.#section.querySelector('tbody'), shown.slice(0, MAX_CONSUMERS), row, fill);
    const isCut = shown.length > MAX_CONSUMERS;
    say(this.#section.querySelector('p'), isCut ? `The first ${MAX_CONSUMERS}; "replicated-log consumers" lists all.` : '');
  }
}

async function read(stream) {
  const [entry] = (await json(`api/v1/streams/${stream}?from=last`)).entries;
  const name = stream.slice(POSITIONS.length);
  if (!entry) return { name, invalid: 'it was erased or trimmed' };
  const stored = parse(entry.message);
  if (stored?.deleted === true) return { name, offset: entry.offset, isDeleted: true };
  const invalid = fault(stored, entry.offset);
  if (invalid) return { name, offset: entry.offset, invalid };
  return { name, offset: entry.offset, stored, next: stored.next, unread: null, isSearched: false, mayHaveLost: stored.lostBelow > 0 };
}

function parse(message) {
  try {
    return JSON.parse(message);
  } catch {
    return null;
  }
}

/** Returns what is wrong with a position; empty for nothing. */
function fault(stored, offset) {
  if (!(stored instanceof Object)) return 'not a JSON object';
  if ('hold' in stored) return 'a command is changing it';
  if (typeof stored.streams !== 'string' || !STREAMS.test(stored.streams)) return 'wrong "streams"';
  if (!OWNER.test(stored.owner ?? '')) return 'wrong "owner"';
  const isOffset = (value) => Number.isInteger(value) && value >= 0 && value <= offset;
  const wrong = ['next', 'failed', 'retried', 'lostBelow'].find((name) => !isOffset(stored[name] ?? (name === 'next' ? -1 : 0)));
  return wrong ? `wrong "${wrong}"` : '';
}

/** Counts the records of failed entries again if they have changed. */
async function count(consumer, before, last) {
  const from = consumer.stored.retried ?? 0;
  const range = `${from} ${last}`;
  const known = before?.range === range ? before.records : null;
  consumer.records = known ?? (last < from ? 0 : await records(consumer.name, from));
  consumer.range = range;
}

async function records(name, from) {
  try {
    return (await json(`api/v1/streams/${FAILED}${name}?from=${from}&limit=${MAX_COUNTED}`)).entries.length;
  } catch (error) {
    if (!(error instanceof Refused) || error.status !== 410) throw error;
    return records(name, (await json('api/v1/cluster')).start);
  }
}

async function search(consumer) {
  const { streams } = consumer.stored;
  const path = streams.endsWith('*') ? `entries?prefix=${streams.slice(0, -1)}&` : `streams/${streams}?`;
  for (let pages = 0; pages < MAX_PAGES && consumer.unread === null; pages++) {
    try {
      const page = await json(`api/v1/${path}from=${consumer.next}&limit=${30 ** pages}`);
      consumer.isForbidden = false;
      consumer.unread = page.entries.find(({ stream }) => !skips(consumer, stream))?.timestamp ?? null;
      consumer.next = page.next;
      consumer.isSearched = page.next >= page.committed;
      if (consumer.isSearched) return;
    } catch (error) {
      consumer.isForbidden = isForbidden(error);
      if (consumer.isForbidden) return;
      if (!(error instanceof Refused) || error.status !== 410) throw error;
      consumer.mayHaveLost = true;
      consumer.next = (await json('api/v1/cluster')).start;
    }
  }
}

/** As in the client: a consumer reads the streams of consumers only if it asks for them, and never its own. */
function skips({ name, stored }, stream) {
  return [POSITIONS, FAILED].some((kind) => stream.startsWith(kind) && (!stored.streams.startsWith(kind) || stream === kind + name));
}

function row() {
  const made = element('tr');
  made.append(element('th'), element('td'), element('td'), element('td'), element('td'), element('td'));
  made.firstElementChild.setAttribute('scope', 'row');
  return made;
}

function fill(place, consumer) {
  const { name, stored, unread, mayHaveLost } = consumer;
  const texts = stored
    ? [name, stored.streams, String(stored.owner ?? 'none'), number.format(stored.next), failures(consumer), backlog(consumer)]
    : [name, '', '', '', '', `invalid position: ${consumer.invalid}`];
  texts.forEach((text, i) => say(place.children[i], text));
  const isBehind = unread !== null && Date.now() - unread > BEHIND_MS;
  place.children[4].className = texts[4] === 'none' ? '' : 'warn';
  place.lastElementChild.className = !stored || mayHaveLost || isBehind ? 'warn' : '';
}

function failures({ stored, records: counted }) {
  const failed = Math.max(stored.failed ?? 0, counted);
  if (failed === 0) return 'none';
  return number.format(failed) + (failed === MAX_COUNTED && stored.failed !== failed ? ' or more' : '') + (stored.retryUntil ? '; retrying' : '');
}

function backlog(consumer) {
  if (consumer.isForbidden) return 'the token may not read its streams';
  const { stored, unread, isSearched, mayHaveLost } = consumer;
  const outage = stored.owner && typeof stored.waiting === 'string' ? `; waits for its handler: ${stored.waiting.slice(0, 300)}` : '';
  const without = isSearched ? 'none' : 'searching …';
  return (unread === null ? without : age(Date.now() - unread)) + (mayHaveLost ? '; may have lost trimmed entries' : '') + outage;
}

function age(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 120) return `${seconds} s old`;
  return seconds < 7200 ? `${Math.floor(seconds / 60)} min old` : `${number.format(Math.floor(seconds / 3600))} h old`;
}
