// Makes the calls of ../../scenarios.txt: a line with a URL and a call comes in, and a line with its result goes out.

import { createInterface } from 'node:readline';
import { HandlerUnavailableError, Log, OutcomeUnknownError, RefusedError, UnavailableError } from 'replicated-log';

async function messages(entries, most) {
  const found = [];
  for await (const entry of entries) {
    if (found.push(entry.erased ? '(erased)' : entry.message) === most) break;
  }
  return found.join(' ');
}

async function consume(log, streams, count, { attempts, pause_after: pauseAfter, start }) {
  const seen = [];
  const stop = new AbortController();
  const handle = async ({ message, generation, attempt }) => {
    seen.push(message + (generation < 0 ? '@retry' : generation ? `@${generation}` : '') + (attempt > 1 ? `/${attempt}` : ''));
    if (seen.length === count) stop.abort();
    if (message === 'bad') throw new Error('no such product');
    if (seen.length < { away: 3, slow: 5 }[message]) throw new HandlerUnavailableError('no database');
  };
  await log.consume('c', streams, handle, { attempts: attempts && Number(attempts), pauseAfter: pauseAfter && Number(pauseAfter), start, signal: stop.signal });
  return seen.join(' ');
}

const selected = ({ path, value, contains, case: anyCase }) => ({ where: path && { [path]: value }, contains, ignoreCase: !!anyCase });
const ok = () => 'ok';
const calls = {
  append: (log, stream, [value], { key, expect }) => log.append(stream, value, { key, expect: expect && { [stream]: null } }).then(ok),
  'append-all': (log, stream, [value, other, second]) => log.appendAll({ [stream]: [value], [other]: [second] }).then(ok),
  decide: (log, stream) => log.decide(stream, (entries) => [`saw-${entries.length}`]).then(ok),
  read: (log, stream, _, options) => messages(log.read(stream, { logId: options.log, ...selected(options) })),
  newest: (log, stream, [limit], options) => messages(log.readNewest(stream, { limit: Number(limit), ...selected(options) })),
  follow: (log, stream, [count], options) => messages(log.follow(stream, selected(options)), Number(count)),
  consume: (log, stream, [count], options) => consume(log, stream, Number(count), options),
};

function outcome(error) {
  if (error instanceof RefusedError) return `refused ${error.type}`;
  if (error instanceof OutcomeUnknownError) return 'unknown';
  if (error instanceof UnavailableError) return 'unavailable';
  throw error;
}

for await (const line of createInterface(process.stdin)) {
  const [url, name, stream, ...words] = line.split(' ');
  const log = new Log(url, { timeoutMs: 8_000 });
  console.log(await calls[name](log, stream, words, Object.fromEntries(words.map((word) => word.split('=')))).catch(outcome));
  await log.close();
}
