import { inspect } from 'node:util';
import { ErasedError } from './errors.js';
import { valueOf } from './values.js';

/** An entry as a node sends it. */
export interface Stored {
  offset: number;
  epoch?: number;
  timestamp: number;
  message: string;
  stream?: string;
  by?: string;
  erased?: boolean;
  erasure?: boolean;
}

/** An entry of the log. `T` is the type that you expect of `data`; nothing checks it. */
export class Entry<T = unknown> {
  readonly offset: number;
  /** In milliseconds since 1970. */
  readonly timestamp: number;
  /** Empty for an entry without a stream. */
  readonly stream: string;
  /** The name in the writer's token; may be empty. */
  readonly by: string;
  readonly erased: boolean;
  /** The `data` of an erasure is `{ streams, before }`, with a name or a prefix, or `{ offset }`. */
  readonly erasure: boolean;
  readonly #epoch: number;
  readonly #message: string;

  constructor(
    /** The log in which it was first appended, also after a restore. */
    readonly logId: string,
    stored: Stored,
  ) {
    this.offset = stored.offset;
    this.timestamp = stored.timestamp;
    this.stream = stored.stream ?? '';
    this.by = stored.by ?? '';
    this.erased = stored.erased ?? false;
    this.erasure = stored.erasure ?? false;
    this.#epoch = stored.epoch ?? 0;
    this.#message = stored.message;
  }

  /** The text as it is stored. Throws an `ErasedError` for an erased entry. */
  get message(): string {
    if (this.erased) throw new ErasedError(`The entry at offset ${this.offset} of ${this.stream || 'the log'} is erased`, 'erased');
    return this.#message;
  }

  /** The value of a message that is JSON; otherwise its text. An integer beyond `Number.MAX_SAFE_INTEGER` is a `BigInt`. */
  get data(): T {
    return valueOf(this.message) as T;
  }

  /** The same for each delivery of this entry, also after a restore, and for no other entry. */
  get id(): string {
    return `${this.logId}:${this.offset}`;
  }

  /** 0 for the copy of a trimmed entry. */
  get epoch(): number {
    return this.#epoch;
  }

  /** The offset and the epoch, as the `lastEntry` of a later read. Empty without an epoch. */
  get position(): string {
    return this.epoch ? `${this.offset}@${this.epoch}` : '';
  }

  toJSON(): object {
    return { ...this, message: this.#message };
  }

  [inspect.custom](): object {
    return this.toJSON();
  }
}

/** An entry for the handler of a consumer. */
export class Delivery<T = unknown> extends Entry<T> {
  constructor(
    entry: Entry,
    /** A replay has another one. */
    readonly generation: number,
    /** Counts from 1. */
    readonly attempt: number,
  ) {
    super(entry.logId, { ...entry, epoch: entry.epoch, message: entry.message });
  }
}
