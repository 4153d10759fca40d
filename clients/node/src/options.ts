export interface LogOptions {
  /** A PEM file with the authorities to trust. Default: those of Node. */
  caFile?: string;
  /** A function is called for each request. */
  token?: string | (() => string | Promise<string>);
  /** Read for each request, so a renewed token needs no restart. */
  tokenFile?: string;
  /** The time for which a request is repeated. Default: 30 s. */
  timeoutMs?: number;
  /** Receives the warnings of followers and consumers. Default: `console.warn`. */
  warn?: (line: string) => void;
}

export interface CallOptions {
  signal?: AbortSignal;
  /** Replaces the client's time-out, and also limits the wait behind other appends. */
  timeoutMs?: number;
}

export interface AppendOptions extends CallOptions {
  /** With the same key, a later call stores nothing either. */
  key?: string;
  /** For a late repeat: `since` of its `OutcomeUnknownError`. A forgotten key then stores no second copy. */
  since?: number;
  /** Says for some streams that they have no entry from an offset on, or with `null` that they are empty. */
  expect?: Record<string, number | null>;
  /** How many nodes must hold the entries before the answer. */
  w?: number | 'majority' | 'all';
}

/** Where an append is stored: `count` entries from `offset` on. */
export interface Appended {
  offset: number;
  count: number;
  logId: string;
}

export interface DecideOptions extends CallOptions {
  /** The first offset to read, such as that of a snapshot. */
  start?: number;
  /** Leaves erased entries out, in place of an `ErasedError`. */
  acceptErased?: boolean;
}

export interface DecideAllOptions extends Omit<DecideOptions, 'start'> {
  /** The first offset to read, for some of the streams. */
  start?: Record<string, number>;
}

export interface EraseOptions extends CallOptions {
  /** Stays in the log for ever. */
  reason?: string;
  /** Only entries from before this time. */
  until?: Date;
}

/** A committed erasure, at `offset`. It selects only entries below `before`. */
export interface Erased {
  offset: number;
  before: number;
}

/** A stream, and the offsets of its first and last entry. */
export interface StreamInfo {
  name: string;
  first: number;
  last: number;
}

/** The node selects the entries for which all conditions hold. It leaves erased entries out. */
export interface Filter {
  /** Values in the JSON of a message, by their paths, such as `{ 'customer.id': 17 }`. A stored number is compared by its value, anything else as text. */
  where?: Record<string, string | number | bigint | boolean>;
  /** Texts in the message, also where JSON has escaped them. */
  contains?: string | readonly string[];
  /** The name in the writer's token. */
  by?: string;
  /** For `where` and `contains`. */
  ignoreCase?: boolean;
}

export interface FollowOptions extends Filter {
  /** The first offset; 0 by default. `'oldest'` accepts that earlier entries are trimmed. */
  start?: number | 'oldest' | 'end';
  since?: Date;
  /** To continue after an entry, pass its `offset + 1` as `start`, and its `logId`. */
  logId?: string;
  /** The `position` of that entry. A log that has lost the entry then refuses the read. */
  lastEntry?: string;
  /** The erasures that select these streams come in order with the entries. */
  erasures?: boolean;
  /** Called once the loop has handled what the log had at the start, and after each later page. The loop has everything below `end`. */
  caughtUp?: (end: number) => unknown;
  signal?: AbortSignal;
}

export interface ReadOptions extends Omit<FollowOptions, 'caughtUp'> {
  until?: Date;
}

export interface NewestOptions extends Filter {
  limit?: number;
  /** The highest offset; by default the end of the log. `'oldest'` starts there too, and accepts that old entries are trimmed. */
  start?: number | 'oldest';
  /** Only entries from this time on. */
  since?: Date;
  /** Only entries from before this time. */
  until?: Date;
  signal?: AbortSignal;
}

export interface ConsumeOptions {
  /** After so many failures, an entry is set aside in `failed:NAME`. Default: no limit. */
  attempts?: number;
  /** How long this instance may be silent before another one takes over. Default: 15 s. */
  leaseMs?: number;
  /** With little work, the position is stored this often; a crash repeats the entries of that time. Default: 7 s. */
  positionPeriodMs?: number;
  /** After so many entries in a row are set aside, further failures count as an outage. Default: no limit. */
  pauseAfter?: number;
  /** Where a consumer without a position begins. Default: `'oldest'`. */
  start?: 'oldest' | 'end';
  /** The handler also gets the erasures of these streams, and none of those is set aside. */
  erasures?: boolean;
  /** Ends the consumer after the present entry. */
  signal?: AbortSignal;
}
