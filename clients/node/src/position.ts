// The format of a consumer's position. docs/internals/positions.md describes it, and clients/positions.txt has valid and invalid ones.

const STREAMS = /^((?!\.{1,2}$)[\w.~:-]{1,200}|[\w.~:-]{0,200}\*)$/;
const NUMBER_LIMIT = 1e18;
export const MAX_LEASE_MS = 3_600_000;

export const HOLD = 'a command is changing it; if that command has failed, repeat it';

export interface Failing {
  offset: number;
  attempts: number;
  record?: number;
}

export interface Position {
  streams: string;
  next: number;
  generation?: number;
  owner?: string;
  leaseMs?: number;
  serial?: number;
  aware?: string;
  attempts?: number;
  waiting?: string;
  failing?: Failing[];
  takeOvers?: number;
  inARow?: number;
  erasures?: boolean;
  failed?: number;
  retried?: number;
  retryUntil?: number;
  lostBelow?: number;
  aside?: number[];
  closed?: number[];
  retryOnly?: number[];
}

export type Changes = Partial<Position>;

export interface Deletion {
  deleted: true;
  generation?: number;
  retried?: number;
}

/** The members of the entry at this offset. Throws a `SyntaxError` if the entry is no position. */
export function parse(offset: number, message: string): Position | Deletion {
  const { deleted, ...found } = objectIn(message);
  const require = (most: number, ...names: string[]) => {
    const wrong = names.find((name) => name in found && !isNumber(found[name], most));
    if (wrong) throw new SyntaxError(`"${wrong}" must be a whole number from 0${most < NUMBER_LIMIT ? ` to ${most}` : ''}`);
  };
  if ('hold' in found) throw new SyntaxError(HOLD);
  require(NUMBER_LIMIT, 'generation');
  require(offset, 'retried');
  const position = found as unknown as Position;
  if (deleted === true) return { deleted, generation: position.generation ?? 0, retried: position.retried ?? 0 };
  if (typeof found.streams !== 'string' || !STREAMS.test(found.streams)) throw new SyntaxError('"streams" must be the name of a stream, or a prefix and *');
  if (!('next' in found)) throw new SyntaxError('"next" is missing');
  require(offset, 'next', 'failed', 'retryUntil', 'lostBelow');
  require(2 ** 31 - 1, 'attempts');
  const owner = found.owner ?? '';
  if (typeof owner !== 'string' || !/^[!-~]{0,300}$/.test(owner)) throw new SyntaxError('"owner" must have at most 300 ASCII characters, without spaces');
  if (owner) {
    require(MAX_LEASE_MS, 'leaseMs');
    require(NUMBER_LIMIT, 'serial');
  }
  // Anything else in a list is ignored, which at worst repeats an entry.
  const offsets = (values: unknown) => (Array.isArray(values) ? sorted(values.filter((one) => isNumber(one, offset - 1))) : []);
  return pruned({
    ...position,
    aside: offsets(found.aside),
    closed: offsets(found.closed),
    retryOnly: offsets(found.retryOnly),
    inARow: isNumber(found.inARow, offset) ? found.inARow : 0,
    failing: Array.isArray(found.failing) ? position.failing : [],
  });
}

/** Drops what the position has passed from its lists, and the members that say nothing. */
export function pruned(position: Position): Position {
  const { next, retried = 0, aside = [], closed = [], retryOnly = [] } = position;
  const members = {
    ...position,
    aside: aside.filter((entry) => entry >= next),
    closed: closed.filter((record) => record >= retried),
    retryOnly: retryOnly.filter((record) => record >= retried && !closed.includes(record)),
  };
  const kept = Object.entries(members).filter(([name, value]) => (Array.isArray(value) ? value.length : value) || name === 'next' || name === 'generation');
  return Object.fromEntries(kept) as unknown as Position;
}

export function isRetrying({ retryUntil, retryOnly }: Changes): boolean {
  return Boolean(retryUntil || retryOnly?.length);
}

/** The members that change once the records which a retry asks for are done below an offset. */
export function recordsDone({ retried = 0, retryUntil = 0, closed = [], retryOnly = [] }: Position, end: number): Changes {
  return {
    retried: Math.max(retried, Math.min(end, retryUntil)),
    closed: sorted([...closed, ...retryOnly.filter((record) => record < end)]),
    retryOnly: retryOnly.filter((record) => record >= end),
  };
}

function objectIn(message: string): Record<string, unknown> {
  let value: unknown;
  try {
    value = JSON.parse(message);
  } catch {
    // as for any other value
  }
  if (typeof value !== 'object' || value === null || Array.isArray(value)) throw new SyntaxError('not a JSON object');
  return value as Record<string, unknown>;
}

function isNumber(value: unknown, most: number): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= 0 && value <= most && value < NUMBER_LIMIT;
}

function sorted(offsets: number[]): number[] {
  return [...new Set(offsets)].sort((one, other) => one - other);
}
