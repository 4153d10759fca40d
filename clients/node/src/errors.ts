/** A call has failed. The message names the cause, and never has a token. */
export class LogError extends Error {
  // Each name is a text, because a minifier renames the classes.
  override name = 'LogError';
}

/** Nothing was stored, and the same call would be refused again. `type` names the problem, as the HTTP API does. */
export class RefusedError extends LogError {
  override name = 'RefusedError';

  constructor(
    message: string,
    readonly type: string,
    readonly status = 0,
  ) {
    super(message);
  }
}

/** A stream has other entries than the append expects. */
export class ConflictError extends RefusedError {
  override name = 'ConflictError';
}

/**
 * The log was restored, reverted or replaced, and lacks entries that the call depends on.
 * Those are the ones from `lostFrom` to before `lostBefore`. Both are undefined if any offset may mean another entry.
 */
export class LogReplacedError extends RefusedError {
  override name = 'LogReplacedError';

  constructor(
    message: string,
    type: string,
    status = 0,
    readonly lostFrom?: number,
    readonly lostBefore?: number,
  ) {
    super(message, type, status);
  }
}

/** A message that the call needs is erased. */
export class ErasedError extends RefusedError {
  override name = 'ErasedError';
}

/** Entries that the call needs are trimmed, or may be. The log has those from `start` on. */
export class TrimmedError extends RefusedError {
  override name = 'TrimmedError';

  constructor(
    message: string,
    readonly start: number,
  ) {
    super(message, 'trimmed', 410);
  }
}

/** Nothing was stored. The same call may succeed later. */
export class UnavailableError extends LogError {
  override name = 'UnavailableError';
}

/** No node can be used with the client's settings. */
export class HopelessError extends UnavailableError {}

/** The append may be in the log, or still arrive there. Repeat it with `key` and `since`, and it is stored once. */
export class OutcomeUnknownError extends LogError {
  override name = 'OutcomeUnknownError';

  constructor(
    message: string,
    readonly key: string,
    readonly since?: number,
  ) {
    super(message);
  }
}

/**
 * A handler throws this if it cannot work on any entry now. The consumer waits, and counts no attempt.
 * Operators see the message, so it must not quote an entry.
 */
export class HandlerUnavailableError extends Error {
  override name = 'HandlerUnavailableError';
}

// A program that uses both `import` and `require` has two copies of each class. A shared mark lets `instanceof` accept both.
const shared = { LogError, RefusedError, ConflictError, LogReplacedError, ErasedError, TrimmedError, UnavailableError, OutcomeUnknownError, HandlerUnavailableError };
for (const [name, type] of Object.entries(shared)) {
  const mark = Symbol.for(`replicated-log.${name}`);
  Object.defineProperty(type.prototype, mark, { value: true });
  Object.defineProperty(type, Symbol.hasInstance, {
    value(this: unknown, error: unknown): boolean {
      return this === type ? mark in Object(error) : Function.prototype[Symbol.hasInstance].call(this, error);
    },
  });
}
