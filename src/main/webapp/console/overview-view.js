// The view "Overview": the kinds of streams with their rules, the recent traffic, and the size of the log.

import { link } from './address.js';
import { call, json } from './api.js';
import { $, element, host, labelledRow, number, say, time } from './page.js';
import { covers, OF_CONSUMER } from './rights.js';
import { describeRules } from './rules.js';
import { Selection } from './selection.js';
import { streamsWith } from './streams.js';

/** @typedef {{ stream: string, by: string, timestamp: number }} Recent */

/** The newest entries that stand for the traffic. */
const SAMPLE = 2000;
const BARS = 60;
const SHORTEST_SPAN_MS = 5 * 60_000;
const MAX_KINDS = 100;
const MAX_PATTERNS = 5;
const MAX_WRITERS = 5;
const ANSWER_MS = 15_000;

export class OverviewView {
  /** Counts the calls of show and hide, so that an earlier load ends. */
  #visits = 0;

  /** @type {any} the last state of the cluster */
  #cluster = {};

  /** @type {(() => void) | null} set while the view is shown */
  #reload = null;

  /**
   * @param {Record<string, any>} _parameters
   * @param {import('./rights.js').Rights} rights
   */
  async show(_parameters, rights) {
    const visit = ++this.#visits;
    $('refresh').onclick = this.#reload = () => this.show(_parameters, rights);
    say($('traffic-state'), 'Loading …');
    const own = rights.patterns('reader').filter((pattern) => !OF_CONSUMER.test(pattern) && rights.may('reader', pattern));
    try {
      const [kinds, recent, size] = await Promise.all([
        rights.maySome('reader') ? kindsOfStreams() : [], sample(rights.has('log-reader') ? [''] : own.slice(0, MAX_PATTERNS)), sizeOfLog(),
      ]);
      if (visit !== this.#visits) return;
      say($('size'), size);
      drawTraffic(recent, rights.has('log-reader'), this.#cluster.start > 0);
      $('kinds').replaceChildren(...kinds.map((kind) => kindRow(kind, recent, this.#cluster)));
    } catch (error) {
      if (visit === this.#visits) say($('traffic-state'), `Cannot load the overview: ${error.message}`);
    }
  }

  hide() {
    this.#visits++;
    this.#reload = null;
  }

  /** @param {any} cluster */
  draw(cluster) {
    const wasTrimmed = cluster.start > this.#cluster.start;
    this.#cluster = cluster;
    if (wasTrimmed) this.#reload?.();
    const count = Math.max(0, cluster.committed - cluster.start);
    say($('extent'), `${number.format(count)} ${count === 1 ? 'entry' : 'entries'} in all${cluster.start > 0 ? `, from offset ${number.format(cluster.start)} on` : ''}`);
    say($('log-rules'), describeRules(cluster));
  }
}

async function kindsOfStreams() {
  /** @type {string[]} */
  const kinds = [];
  let after = '';
  do {
    const { choices, next } = await streamsWith('', after, false);
    kinds.push(...choices);
    after = next;
  } while (after && kinds.length < MAX_KINDS);
  return kinds;
}

/**
 * @param {string[]} patterns
 * @returns {Promise<Recent[]>} the newest first, and complete back to the last one
 */
async function sample(patterns) {
  const pages = await Promise.all(patterns.map((stream) => json(
    new Selection({ stream }).path({ order: 'newest', limit: SAMPLE }), { signal: AbortSignal.timeout(ANSWER_MS) })));
  const lowest = Math.max(-1, ...pages.filter((page) => page.more).map((page) => page.next));
  const entries = new Map(pages.flatMap((page) => page.entries).filter(({ offset }) => offset > lowest).map((entry) => [entry.offset, entry]));
  return [...entries.values()].sort((one, other) => other.offset - one.offset).map(({ stream = '', by = '', timestamp }) => ({ stream, by, timestamp }));
}

/** Empty if a proxy hides the metrics. */
async function sizeOfLog() {
  const metrics = await call('metrics?scope=application').then((answer) => answer.text(), () => '');
  const [size, free] = ['log', 'disk_free'].map((name) => Number(new RegExp(`^replicatedlog_${name}_bytes\\S* (\\S+)`, 'm').exec(metrics)?.[1]));
  return size >= 0 ? `${bytes(size)} on ${host(location.href)}${free > 0 ? `, whose disk has ${bytes(free)} free` : ''}` : '';
}

/** @param {number} count */
function bytes(count) {
  const power = Math.min(4, Math.floor(Math.log2(Math.max(1, count)) / 10));
  return `${(count / 1024 ** power).toLocaleString(undefined, { maximumSignificantDigits: 3 })} ${['bytes', 'KiB', 'MiB', 'GiB', 'TiB'][power]}`;
}

/**
 * @param {Recent[]} recent
 * @param {boolean} mayReadAll
 * @param {boolean} isTrimmed
 */
function drawTraffic(recent, mayReadAll, isTrimmed) {
  const end = Math.max(Date.now(), ...recent.map(({ timestamp }) => timestamp + 1));
  const oldest = Math.min(end - 1, ...recent.map(({ timestamp }) => timestamp));
  const start = recent.length < SAMPLE ? Math.min(oldest, end - SHORTEST_SPAN_MS) : oldest;
  const counts = new Array(BARS).fill(0);
  for (const { timestamp } of recent) counts[Math.floor(BARS * (timestamp - start) / (end - start))]++;
  const most = Math.max(1, ...counts);
  $('traffic').replaceChildren(...counts.map((count, i) => {
    const bar = Object.assign(element('i'), { title: `${number.format(count)} from ${time(start + i * (end - start) / BARS)} on` });
    bar.style.height = `${count && Math.max(3, 100 * count / most)}%`;
    return bar;
  }));
  say($('traffic-start'), time(start));
  say($('traffic-end'), time(end));
  say($('traffic-state'), recent.length === 0 ? `No entries${mayReadAll ? isTrimmed ? ' since the last trim' : ' yet' : ' that this token may read'}.`
    : `The newest ${number.format(recent.length)} entries at ${time(Date.now())}, without the positions of consumers. The highest bar has ${number.format(most)}.`);
}

/**
 * @param {string} kind a name, or a prefix with *
 * @param {Recent[]} recent
 * @param {import('./rules.js').Rules} rules
 */
function kindRow(kind, recent, { protect = [], expire = [], rules: { holds = [], omitted = 0 } = {} }) {
  const own = recent.filter(({ stream }) => covers(kind, stream));
  const applies = (/** @type {string} */ streams) => covers(streams, kind) || covers(kind, streams);
  const scope = (/** @type {string} */ streams) => (covers(streams, kind) ? '' : `${streams} `);
  const rules = [
    ...holds.filter(applies).map((streams) => `${scope(streams)}on hold`),
    ...protect.filter(applies).map((streams) => `${scope(streams)}protected`),
    ...expire.map((rule) => rule.split('=')).filter(([streams]) => applies(streams)).map(([streams, age]) => `${streams} expires after ${age}`),
    ...omitted > 0 ? ['perhaps more: see Rules'] : [],
  ];
  const writers = [...new Set(own.map(({ by }) => by).filter(Boolean))].slice(0, MAX_WRITERS).join(', ');
  const cells = { Rules: rules.join(', '), 'Recent entries': number.format(own.length), Writers: writers, Newest: own.length > 0 ? time(own[0].timestamp) : '' };
  const row = labelledRow(Object.keys(cells));
  row.firstElementChild.append(link(kind, 'entries', { stream: kind }));
  Object.values(cells).forEach((text, i) => say(row.children[i + 1], text));
  return row;
}
