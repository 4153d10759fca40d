// Single appends and pages.

import { randomUUID } from 'node:crypto';
import type { Append, Limits } from './appends.js';
import { Entry, type Stored } from './entry.js';
import { Nodes } from './nodes.js';
import type { AppendOptions, Filter, LogOptions } from './options.js';
import { now } from './time.js';
import { membersOf, textOf } from './values.js';
import { offsetOf, type Witness } from './witness.js';

export const PAGE_ENTRIES = 1_000;
export const POLL_MS = 1_000;

/** A node answers an append within twice this time, and so before the client takes it for silent. */
const APPEND_MS = 2_000;

interface Ends {
  next: number;
  start: number;
  committed: number;
  trimmed?: boolean;
  erased?: boolean;
  more?: boolean;
}

export interface Page<T = unknown> extends Ends {
  entries: Entry<T>[];
}

export type Query = Record<string, string | number | readonly string[] | undefined>;

/** The parameters of a read. The node checks them. */
export function selected({ where, contains, by, ignoreCase }: Filter): Query {
  const conditions = membersOf(where || {}, 'where', "{ 'customer.id': 17 }").map(([path, value]) => {
    if (!['string', 'number', 'bigint', 'boolean'].includes(typeof value)) {
      throw new TypeError("Each value of where must be a string, a number or a boolean, as in { 'customer.id': 17 }");
    }
    return `${path}=${value}`;
  });
  if ([contains ?? [], by ?? []].flat().some((text) => typeof text === 'object')) throw new TypeError('contains must be a string or an array of strings, and by a string');
  return { where: conditions, contains, by, case: ignoreCase ? 'ignore' : undefined };
}

export function requireStream(stream: string): string {
  if (typeof stream !== 'string' || !/^(?!\.{1,2}$)[\w.~:-]{1,200}$/.test(stream)) {
    const star = String(stream).includes('*') ? '; only a prefix has a *, as its last character' : '';
    throw new TypeError(`Invalid name of a stream "${stream}": expected 1 to 200 of the characters A-Z a-z 0-9 - _ . ~ :${star}`);
  }
  return stream;
}

export function pathOf(streams: string | undefined): string {
  if (streams === undefined) return 'v1/entries?';
  return /^[\w.~:-]{0,200}\*$/.test(streams) ? `v1/entries?prefix=${streams.slice(0, -1)}&` : `v1/streams/${requireStream(streams)}?`;
}

export class Calls {
  readonly nodes: Nodes;
  readonly warn: (line: string) => void;
  readonly #timeoutMs: number;

  constructor(urls: string | string[], options: LogOptions) {
    this.nodes = new Nodes(urls, options);
    this.warn = options.warn ?? ((line) => console.warn(line));
    this.#timeoutMs = options.timeoutMs ?? 30_000;
  }

  deadline(timeoutMs = this.#timeoutMs): number {
    return now() + timeoutMs;
  }

  /** A time-out of the caller also limits the wait in the queue. */
  limits(timeoutMs: number | undefined): Limits {
    return { deadline: this.deadline(timeoutMs), patienceMs: timeoutMs === undefined ? this.#timeoutMs : 0 };
  }

  /** Checks and encodes an append. */
  encode(values: Record<string, readonly unknown[]>, options: AppendOptions, witness?: Witness): Append {
    const { key, since, expect, w, timeoutMs, signal } = options;
    const entries = membersOf(values, 'The values', "{ 'order-17': [value] }").map(([stream, some]) => {
      if (!Array.isArray(some)) throw new TypeError(`Expected an array of values for ${stream}`);
      return { stream: requireStream(stream), messages: some.map(textOf) };
    });
    if (key !== undefined && !/^[!-~]([ -~]{0,198}[!-~])?$/.test(key)) {
      throw new TypeError('A key must have 1 to 200 printable ASCII characters, and no space at its ends');
    }
    // JSON would drop `undefined`, and with it the condition.
    if (membersOf(expect ?? {}, 'expect', "{ 'order-17': null }").some(([, end]) => end !== null && !Number.isSafeInteger(end))) {
      throw new TypeError('Each value of expect must be an offset, or null for an empty stream');
    }
    if (since !== undefined && (key === undefined || !Number.isSafeInteger(since) || since < 0)) {
      throw new TypeError('since is an offset, and needs the key of the first try');
    }
    const used = String(key ?? randomUUID());
    return {
      members: JSON.stringify({ key: used, entries, expect, w, logId: witness?.history.logId || undefined, timeoutMs: APPEND_MS }).slice(1),
      count: entries.reduce((sum, { messages }) => sum + messages.length, 0),
      key: used,
      hasOwnKey: key !== undefined,
      since,
      ...this.limits(timeoutMs),
      signal,
      witness,
    };
  }

  /** Every read is linearizable, so that no node can answer from behind. */
  async page<T>(streams: string | undefined, witness: Witness, query: Query, signal?: AbortSignal, deadline = this.deadline()): Promise<Page<T>> {
    const given = Object.entries<Query[string]>({ level: 'linearizable', limit: PAGE_ENTRIES, ...query })
      .flatMap(([name, values]) => [values ?? []].flat().map((value): [string, string] => [name, String(value)]));
    const waitMs = Number(query.waitMs ?? 0);
    const known = this.nodes.log.history;
    if (witness.history.logId === known.logId) witness.history = known; // a resumed read lacks the forks
    const { body, history, lastEntry } = await this.nodes.call<Ends & { entries: Stored[] }>({
      path: pathOf(streams) + new URLSearchParams(given).toString(),
      deadline: deadline + waitMs,
      logId: witness.history.logId,
      place: witness.place,
      lastEntry: witness.lastEntry,
      waitMs,
      signal,
    });
    const entries = body.entries.map((stored) => new Entry<T>(history.originOf(stored.offset), stored));
    const end = Math.min(body.next, body.committed);
    // The reader does not depend on the entries behind a full page.
    witness.passed(history, end, offsetOf(lastEntry) >= end ? (entries.at(-1)?.position ?? lastEntry) : lastEntry);
    return { ...body, entries };
  }
}
