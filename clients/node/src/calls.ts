// Single appends and pages.

import { randomUUID } from 'node:crypto';
import { Entry, type Stored } from './entry.js';
import { Nodes } from './nodes.js';
import type { AppendOptions, Appended, Filter, LogOptions } from './options.js';

export const PAGE_ENTRIES = 1_000;
export const POLL_MS = 1_000;

/** A node answers an append within twice this time, and so before the client takes it for silent. */
const APPEND_MS = 2_000;

/** The age up to which a known offset is good enough to tell a node when an append was first sent. */
const KNOWN_MS = 5_000;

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
  logId: string;
}

export type Query = Record<string, string | number | readonly string[] | undefined>;

/** The parameters of a read. The node checks them. */
export function selected({ where = {}, contains, by, ignoreCase }: Filter): Query {
  const conditions = Object.entries(where).map(([path, value]) => {
    if (!['string', 'number', 'bigint', 'boolean'].includes(typeof value)) {
      throw new TypeError("Each value of where must be a string, a number or a boolean, as in { 'customer.id': 17 }");
    }
    return `${path}=${value}`;
  });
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

/** JSON would silently turn these values into `null` or `{}`. */
function refuseLoss(this: Record<string, unknown>, name: string, value: unknown): unknown {
  const given = this[name]; // before its toJSON
  const isNoNumber = (typeof given === 'number' || given instanceof Date) && !Number.isFinite(Number(given));
  if (isNoNumber || [Map, Set, Promise, Error].some((kind) => value instanceof kind)) {
    throw new TypeError(`${String(given)} cannot be stored as JSON`);
  }
  return value;
}

function textOf(value: unknown): string {
  const text = typeof value === 'string' ? value : (JSON.stringify(value, refuseLoss) as string | undefined);
  if (text === undefined) throw new TypeError(`A value of the type ${typeof value} cannot be stored as JSON`);
  return text;
}

export class Calls {
  readonly nodes: Nodes;
  readonly warn: (line: string) => void;
  readonly #timeoutMs: number;

  /** An offset that the log had reached, and when. */
  #known = { offset: 0, at: -Infinity };

  constructor(urls: string | string[], options: LogOptions) {
    this.nodes = new Nodes(urls, options);
    this.warn = options.warn ?? console.warn;
    this.#timeoutMs = options.timeoutMs ?? 30_000;
  }

  deadline(timeoutMs = this.#timeoutMs): number {
    return performance.now() + timeoutMs;
  }

  async append(values: Record<string, readonly unknown[]>, deadline: number, options: AppendOptions, logId = ''): Promise<Appended> {
    const { key, expect, w, signal } = options;
    const entries = Object.entries(values).map(([stream, some]) => {
      if (!Array.isArray(some)) throw new TypeError(`Expected an array of values for ${stream}`);
      return { stream: requireStream(stream), messages: some.map(textOf) };
    });
    if (key !== undefined && !/^[!-~]([ -~]{0,198}[!-~])?$/.test(key)) {
      throw new TypeError('A key must have 1 to 200 printable ASCII characters, and no space at its ends');
    }
    // JSON would drop `undefined`, and with it the condition.
    if (Object.values(expect ?? {}).some((end) => end !== null && !Number.isSafeInteger(end))) {
      throw new TypeError('Each value of expect must be an offset, or null for an empty stream');
    }
    const body = JSON.stringify({ entries, expect, w, timeoutMs: APPEND_MS });
    const headers = { 'Content-Type': 'application/json', 'Idempotency-Key': key ?? randomUUID(), ...(logId && { 'Log-Id': logId }) };

    // A node that has forgotten keys since this offset refuses a repeat, instead of storing it twice.
    const repeatHeaders = { 'Idempotency-Since': String(await this.#recentOffset(deadline, signal)) };
    const answer = await this.nodes.call<{ offset: number; count?: number }>({ path: 'v1/append', deadline, body, headers, repeatHeaders, signal });
    const { offset, count = 1 } = answer.body;
    if (key === undefined) this.#known = { offset, at: performance.now() }; // the caller's key may give an old offset
    return { offset, count, logId: answer.logId };
  }

  async #recentOffset(deadline: number, signal?: AbortSignal): Promise<number> {
    if (performance.now() - this.#known.at > KNOWN_MS) {
      const { body } = await this.nodes.call<{ committed?: number; primary?: string }>({ path: 'v1/cluster', deadline, signal });
      this.#known = { offset: body.committed ?? 0, at: performance.now() };
      this.nodes.prefer(body.primary);
    }
    return this.#known.offset;
  }

  /** Every read is linearizable, so that no node can answer from behind. */
  async page<T>(streams: string | undefined, logId: string, query: Query, signal?: AbortSignal, deadline = this.deadline()): Promise<Page<T>> {
    const given = Object.entries<Query[string]>({ level: 'linearizable', limit: PAGE_ENTRIES, ...query })
      .flatMap(([name, values]) => [values ?? []].flat().map((value): [string, string] => [name, String(value)]));
    const waitMs = Number(query.waitMs ?? 0);
    const answer = await this.nodes.call<Ends & { entries: Stored[] }>({
      path: pathOf(streams) + new URLSearchParams(given).toString(),
      deadline: deadline + waitMs,
      headers: logId ? { 'Log-Id': logId } : {},
      waitMs,
      signal,
    });
    return { ...answer.body, logId: answer.logId, entries: answer.body.entries.map((stored) => new Entry<T>(answer.logId, stored)) };
  }
}
