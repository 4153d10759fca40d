// The names of the options at run time. JavaScript would ignore a misspelt one, and with it a condition or a filter.

import type * as Options from './options.js';
import { membersOf } from './values.js';

/** The compiler keeps each list equal to its interface. */
type Names<T> = Record<keyof T, true>;

export const LOG: Names<Options.LogOptions> = { caFile: true, token: true, tokenFile: true, timeoutMs: true, warn: true };
export const CALL: Names<Options.CallOptions> = { signal: true, timeoutMs: true };
export const APPEND: Names<Options.AppendOptions> = { ...CALL, key: true, since: true, expect: true, w: true };
export const DECIDE: Names<Options.DecideOptions> = { ...CALL, start: true, acceptErased: true };
export const ERASE_ENTRY: Names<Omit<Options.EraseOptions, 'until'>> = { ...CALL, reason: true };
export const ERASE: Names<Options.EraseOptions> = { ...ERASE_ENTRY, until: true };

const ANY_READ = { where: true, contains: true, by: true, ignoreCase: true, start: true, since: true, signal: true } as const;
const FORWARDS = { ...ANY_READ, logId: true, lastEntry: true, erasures: true } as const;
export const READ: Names<Options.ReadOptions> = { ...FORWARDS, until: true };
export const FOLLOW: Names<Options.FollowOptions> = { ...FORWARDS, caughtUp: true };
export const NEWEST: Names<Options.NewestOptions> = { ...ANY_READ, limit: true, until: true };

export const CONSUME: Names<Options.ConsumeOptions> = {
  attempts: true,
  leaseMs: true,
  positionPeriodMs: true,
  pauseAfter: true,
  start: true,
  erasures: true,
  signal: true,
};

export function check(options: object, known: Record<string, true>): void {
  const names = Object.keys(known);
  const example = `{ ${names.join(', ')} }`;
  for (const [name] of membersOf(options as Record<string, unknown>, 'The options', example)) {
    if (!names.includes(name)) throw new TypeError(`Unknown option "${name}"; this call takes ${example}`);
  }
}
