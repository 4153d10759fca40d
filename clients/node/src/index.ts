export { Delivery, Entry } from './entry.js';
export {
  ConflictError,
  ErasedError,
  HandlerUnavailableError,
  LogError,
  LogReplacedError,
  OutcomeUnknownError,
  RefusedError,
  TrimmedError,
  UnavailableError,
} from './errors.js';
export { Log } from './log.js';
export type { AppendOptions, Appended, CallOptions, ConsumeOptions, Filter, FollowOptions, LogOptions, NewestOptions, ReadOptions } from './options.js';
