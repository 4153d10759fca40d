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
export type {
  AppendOptions,
  Appended,
  CallOptions,
  ConsumeOptions,
  DecideAllOptions,
  DecideOptions,
  Erased,
  EraseOptions,
  Filter,
  FollowOptions,
  LogOptions,
  NewestOptions,
  ReadOptions,
  StreamInfo,
} from './options.js';
