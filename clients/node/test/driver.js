// Makes the calls of ../../scenarios.txt: a line with a URL and a call comes in, and a line with its result goes out.

import { createInterface } from 'node:readline';
import { HandlerUnavailableError, Log, OutcomeUnknownError, RefusedError, UnavailableError } from 'replicated-log';

const losses = [];
let mark;

function warn(line) {
  const loss = /lost the entries from offset (\d+) to before (\d+)|replaced/.exec(line);
  if (loss) losses.push(loss[1] ? `lost ${loss[1]}-${loss[2]}` : 'replaced');
  console.warn(line);
}

async function messages(entries, most) {
  const found = [];
  for await (const entry of entries) {
    if (found.push(entry.erased ? '(erased)' : entry.message) === most) break;
  }
  return found.join(' ');
}

async function consume(log, streams, count, { attempts, pause_after: pauseAfter, position_period: period, start, show }) {
  const seen = [];
  const stop = new AbortController();
  const handle = async ({ id, message, generation, attempt }) => {
    seen.push((show ? id : message) + (generation < 0 ? '@retry' : generation ? `@${generation}` : '') + (attempt > 1 ? `/${attempt}` : ''));
    if (seen.length === count) stop.abort();
    if (message === 'bad') throw new Error('no such product');
    if (seen.length < { away: 3, slow: 5 }[message]) throw new HandlerUnavailableError('no database');
  };
  await log.consume('c', streams, handle, { attempts: attempts && Number(attempts), pauseAfter: pauseAfter && Number(pauseAfter), positionPeriodMs: period && 1_000 * period, start, signal: stop.signal });
  return [...seen, ...losses.splice(0)].join(' ');
}

const selected = ({ path, value, contains, case: anyCase }) => ({ where: path && { [path]: value }, contains, ignoreCase: !!anyCase });
const ok = () => 'ok';

function begin(log, stream, value) {
  const counts = [];
  if (value === '(erase)') return log.erase(stream).then(ok);
  if (value === '(count)') return log.decide(stream, (entries) => void counts.push(entries.length)).then(() => counts[0]);
  return log.append(stream, value.replace('!', ''), { expect: value.endsWith('!') ? { [stream]: null } : undefined }).then(ok);
}

const calls = {
  append: (log, stream, [value], { key, since, expect }) =>
    log.append(stream, value, { key, since: since && Number(since), expect: expect && { [stream]: null } }).then(ok),
  'append-many': (log, stream, [count]) => Promise.all(Array.from({ length: count }, (_, i) => log.append(stream, i + 1))).then(ok),
  'append-each': (log, stream, values) => Promise.all(values.map((value) =>
    begin(log, stream, value).catch(({ type }) => type),
  )).then((outcomes) => outcomes.join(' ')),
  'append-in-turn': async (log, stream, values) => {
    const outcomes = [];
    for (const value of values.filter((word) => !word.includes('='))) outcomes.push(await begin(log, stream, value).catch(outcome));
    return outcomes.join(' ');
  },
  'append-all': (log, stream, [value, other, second]) => log.appendAll({ [stream]: [value], [other]: [second] }).then(ok),
  decide: (log, stream, _, { from = 0, erased }) =>
    log.decide(stream, (entries) => [`saw-${entries.length}`], { start: Number(from), acceptErased: !!erased }).then(ok),
  'decide-all': (log, stream, [other], { writes }) => log.decideAll([stream, other], (all) => {
    const saw = [`saw-${Object.values(all).flat().length}`];
    return writes ? { [stream]: saw } : { [stream]: saw, [other]: saw };
  }).then(ok),
  erase: (log, stream) => log.erase(stream, { reason: 'a test' }).then(ok),
  'erase-prefix': (log, prefix) => log.erasePrefix(prefix, { reason: 'a test' }).then(ok),
  streams: async (log, prefix) => {
    const names = [];
    for await (const { name } of log.streams(prefix)) names.push(name);
    return names.join(' ');
  },
  view: async (log, stream) => {
    const stop = new AbortController();
    const entries = await messages(log.follow(stream, { caughtUp: (end) => stop.abort(end), signal: stop.signal }));
    return `${entries.split(' ').length} entries below ${stop.signal.reason}`;
  },
  read: (log, stream, _, options) => messages(log.read(stream, { logId: options.log, ...selected(options) })),
  ids: async (log, stream) => (await Array.fromAsync(log.read(stream), ({ id }) => id)).join(' '),
  mark: async (log, stream, [message]) => {
    const { offset, logId, position } = (await Array.fromAsync(log.read(stream))).find((entry) => entry.message === message);
    mark = { start: offset + 1, logId, lastEntry: position };
    return ok();
  },
  resume: (log, stream) => messages(log.read(stream, mark)),
  newest: (log, stream, [limit], options) => messages(log.readNewest(stream, { limit: Number(limit), start: options.trimmed && 'oldest', ...selected(options) })),
  follow: (log, stream, [count], options) => messages(log.follow(stream, selected(options)), Number(count)),
  consume: (log, stream, [count], options) => consume(log, stream, Number(count), options),
};

function outcome(error) {
  if (error.lostFrom !== undefined) return `refused ${error.type} ${error.lostFrom}-${error.lostBefore}`;
  if (error.type === 'several-logs') return `refused ${error.type} ${error.message}`;
  if (error instanceof RefusedError) return `refused ${error.type}`;
  if (error instanceof OutcomeUnknownError) return 'unknown';
  if (error instanceof UnavailableError) return error.message.includes('This is log') ? 'unavailable wrong-log' : 'unavailable';
  if (error instanceof TypeError) return 'invalid';
  throw error;
}

for await (const line of createInterface(process.stdin)) {
  const [url, name, stream, ...words] = line.split(' ');
  const options = Object.fromEntries(words.map((word) => word.split('=')));
  const log = new Log(url, { timeoutMs: 1_000 * (options.timeout ?? (name === 'append-in-turn' ? 30 : 8)), warn });
  console.log(await calls[name](log, stream, words, options).catch(outcome));
  await log.close();
}
