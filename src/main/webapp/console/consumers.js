// The consumers of the Java client, from the newest entries of their streams consumer:NAME.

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
    const { streams } = await json(`api/v1/streams?prefix=${POSITIONS}&limit=${MAX_CONSUMERS + 1}`);
    const known = new Map();
    for (const { name, last } of streams.slice(0, MAX_CONSUMERS)) {
      const before = this.#known.get(name);
      const consumer = before?.offset === last ? before : await read(name);
      if (consumer?.stored) await search(consumer);
      if (consumer) known.set(name, consumer);
    }
    this.#known = known;
    this.#section.hidden = known.size === 0;
    list(this.#section.querySelector('tbody'), [...known.values()], row, fill);
    const isCut = streams.length > MAX_CONSUMERS;
    say(this.#section.querySelector('p'), isCut ? `The first ${MAX_CONSUMERS}; "replicated-log consumers" lists all.` : '');
  }
}

async function read(stream) {
  const [entry] = (await json(`api/v1/streams/${stream}?from=last`)).entries;
  if (!entry) return null; // trimmed meanwhile
  const stored = parse(entry);
  const name = stream.slice(POSITIONS.length);
  return { name, offset: entry.offset, stored, next: stored?.next, unread: null, isSearched: false, mayHaveLost: false };
}

function parse({ offset, message }) {
  try {
    const stored = JSON.parse(message);
    const isValid = typeof stored.streams === 'string' && STREAMS.test(stored.streams) && OWNER.test(stored.owner ?? '')
      && Number.isInteger(stored.next) && stored.next >= 0 && stored.next <= offset;
    return isValid ? stored : null;
  } catch {
    return null;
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
  made.append(element('th'), element('td'), element('td'), element('td'), element('td'));
  made.firstElementChild.setAttribute('scope', 'row');
  return made;
}

function fill(place, consumer) {
  const { name, stored, unread, mayHaveLost } = consumer;
  const texts = stored
    ? [name, stored.streams, String(stored.owner ?? 'none'), number.format(stored.next), backlog(consumer)]
    : [name, '', '', '', 'invalid position'];
  texts.forEach((text, i) => say(place.children[i], text));
  const isBehind = unread !== null && Date.now() - unread > BEHIND_MS;
  place.lastElementChild.className = !stored || mayHaveLost || isBehind ? 'warn' : '';
}

function backlog(consumer) {
  if (consumer.isForbidden) return 'the token may not read its streams';
  const { unread, isSearched, mayHaveLost } = consumer;
  const without = isSearched ? 'none' : 'searching …';
  return (unread === null ? without : age(Date.now() - unread)) + (mayHaveLost ? '; may have lost trimmed entries' : '');
}

function age(ms) {
  const seconds = Math.max(0, Math.floor(ms / 1000));
  if (seconds < 120) return `${seconds} s old`;
  return seconds < 7200 ? `${Math.floor(seconds / 60)} min old` : `${number.format(Math.floor(seconds / 3600))} h old`;
}
