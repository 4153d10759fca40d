// What only this client does. ../../scenarios.txt has what all clients do.

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { after, beforeEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConflictError, Log } from 'replicated-log';
import { TestLog, useTestLog } from 'replicated-log/testing';

const madeAtImport = Log.fromEnv();
const log = await useTestLog({ beforeEach, after });

async function data(entries) {
  const all = [];
  for await (const entry of entries) all.push(entry.data);
  return all;
}

/** A web server that is no node. */
async function stranger(context, answer) {
  const server = createServer(answer).listen(0, '127.0.0.1');
  await once(server, 'listening');
  context.after(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${server.address().port}`;
}

test('values come back', async () => {
  const values = [{ a: [1, null] }, 'text', '', 17, null];
  await log.appendAll({ a: values });

  assert.deepEqual(await data(log.read('a')), values);
});

test('a large integer keeps its digits when it is read and written back', async () => {
  const messages = ['{"id":9007199254740993,"more":[-9007199254740993,9007199254740991,0.30000000000000004,"9007199254740993"]}', '9007199254740993'];
  await log.appendAll({ a: messages });

  const values = await data(log.read('a'));
  await log.appendAll({ b: values });

  assert.deepEqual(values, [{ id: 9007199254740993n, more: [-9007199254740993n, 9007199254740991, 0.1 + 0.2, '9007199254740993'] }, 9007199254740993n]);
  assert.deepEqual(await Array.fromAsync(log.read('b'), (entry) => entry.message), messages);
});

test('a mistake stores nothing', async () => {
  await assert.rejects(log.append('a/b', 1), /Invalid name/);
  await assert.rejects(log.append(undefined, 1), /Invalid name/);
  await assert.rejects(log.append('a', undefined), /cannot be stored/);
  await assert.rejects(log.append('a', { total: NaN }), /cannot be stored/);
  await assert.rejects(log.append('a', 1, { expect: { a: undefined } }), /must be an offset/);
  await assert.rejects(log.decide('a', () => ({ type: 'one' })), /array of values/);
  await assert.rejects(data(log.read('a*b')), /last character/);

  assert.deepEqual(await data(log.read()), []);
});

test('refuses a value that would become an empty object, or half of an emoji', async () => {
  for (const value of [new ArrayBuffer(1), new Blob(['x']), new URLSearchParams('a=1'), { nested: new Map([[1, 2]]) }, /x/]) {
    await assert.rejects(log.append('a', value), /cannot be stored/);
  }
  await assert.rejects(log.append('a', 'cut \ud83d'), /half of a surrogate pair/);
  await log.appendAll({ a: [{ cut: '\ud83d' }, {}, new URL('http://a/')] });

  assert.deepEqual(await data(log.read('a')), [{ cut: '\ud83d' }, {}, 'http://a/']);
});

test('a client from before the fixture writes into its log, which a subtest keeps', async (context) => {
  await madeAtImport.append('a', 1);
  await context.test('a subtest', () => madeAtImport.append('a', 2));

  assert.deepEqual(await data(log.read('a')), [1, 2]);
});

/** Notes connections and appends. Holds each append until `gate` resolves, and refuses the token "expired". */
async function proxyOf(context) {
  const proxy = { ports: new Set(), requests: [], gate: undefined };
  proxy.url = await stranger(context, async (request, response) => {
    proxy.ports.add(request.socket.remotePort);
    const body = Buffer.concat(await request.toArray()).toString();
    if (body) await (proxy.requests.push(body) && proxy.gate);
    if (request.headers.authorization === 'Bearer expired') return response.writeHead(401).end();
    const answer = await fetch(process.env.REPLICATEDLOG_URL + request.url, body ? { method: 'POST', body, headers: { 'Content-Type': 'application/x-ndjson' } } : {});
    response.writeHead(answer.status).end(await answer.text());
  });
  return proxy;
}

async function until(condition) {
  while (!condition()) await sleep(5);
}

test('many calls need few connections, and a bad one fails alone', async (context) => {
  const proxy = await proxyOf(context);
  const client = new Log(proxy.url);
  const numbers = Array.from({ length: 3_000 }, (_, i) => i);

  const outcomes = await Promise.allSettled(numbers.map((i) => client.append('a', i, { w: i === 7 ? [] : 1 })));
  await Promise.all(numbers.slice(0, 50).map(() => data(client.readNewest('a', { limit: 1 }))));

  assert.deepEqual(numbers.filter((i) => outcomes[i].status === 'rejected'), [7]);
  assert.deepEqual(await data(log.read('a')), numbers.filter((i) => i !== 7));
  assert.ok(proxy.ports.size <= 8 && proxy.requests.length < 100, `${proxy.ports.size} connections, ${proxy.requests.length} requests`);
});

test('an aborted append learns what became of it', async (context) => {
  const proxy = await proxyOf(context);
  const [client, stop] = [new Log(proxy.url), new AbortController()];
  proxy.gate = once(stop.signal, 'abort');
  const sent = client.append('a', 'sent', { signal: stop.signal }).catch((error) => error);
  await until(() => proxy.requests.length > 0);
  const waiting = client.append('a', 'waiting', { signal: stop.signal }).catch((error) => error);

  stop.abort('enough');

  const { name, key, since } = await sent;
  assert.deepEqual([name, await waiting], ['OutcomeUnknownError', 'enough']);
  await client.append('a', 'sent', { key, since });
  assert.deepEqual(await data(log.read('a')), ['sent']);
  assert.match(proxy.requests.at(-1), /"since":0/);
});

test('a full queue makes the caller wait, and a close finishes it', async () => {
  const client = Log.fromEnv();
  let stored = 0;
  for (let i = 0; i < 12_000; i++) {
    await client.ready();
    assert.ok(i - stored < 10_000);
    client.append('a', i).then(() => stored++);
  }

  await client.close();

  assert.equal(stored, 12_000);
  await assert.rejects(client.append('a', 'too late'), /closed/);
});

test('a close finishes the appends also through failures', async () => {
  const tokens = ['not yet', 'not yet', 'not yet'];
  const client = Log.fromEnv({ token: () => tokens.pop() ?? '' });
  const appends = Promise.all([0, 1, 2].map((i) => client.append('a', i)));

  await Promise.all([client.close(), appends]);

  assert.deepEqual([tokens, await data(log.read('a'))], [[], [0, 1, 2]]);
});

function run(context, program) {
  const child = spawn(process.execPath, ['--input-type=module', '-e', `import { Log } from 'replicated-log'; const log = Log.fromEnv(); ${program}`]);
  context.after(() => child.kill());
  child.printed = '';
  for (const output of [child.stdout, child.stderr]) output.on('data', (text) => (child.printed += text));
  return child;
}

test('a process that exits says which appends it loses', async (context) => {
  const child = run(context, "log.append('a', 1); log.append('a', 2); process.exit()");
  await once(child, 'close');

  assert.match(child.printed, /0 may be stored, and the last 2 are not/);
});

test('gets past an entry that blocks the event loop', { timeout: 40_000 }, async (context) => {
  await log.appendAll({ a: ['slow', 'next'] });
  const handler = "({ data }) => { console.log('got', data); if (data === 'slow') Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 4000); }";
  const children = [1, 2].map(() => run(context, `await log.consume('c', 'a', ${handler}, { leaseMs: 1000, attempts: 2 })`));
  const printed = () => children.map((child) => child.printed).join();

  await until(() => printed().includes('got next') && printed().includes('blocked the event loop'));

  assert.equal(printed().match(/got slow/g).length, 2);
  assert.deepEqual(await data(log.read('failed:c')), []);
});

test('a page may take longer than the limit for silence', async (context) => {
  const url = await stranger(context, async (request, response) => {
    for (const part of ['{"entries":[', '{"offset":0,"timestamp":0,"message":"slow"}', '],', '"next":1,', '"committed":1}']) await (response.write(part), sleep(400));
    response.end();
  });

  assert.deepEqual(await data(new Log(url, { timeoutMs: 1_500 }).read('a')), ['slow']);
});

test('a follower waits for a renewed token', async (context) => {
  await log.append('a', 1);
  const tokens = ['good', 'expired', 'expired'];
  const follower = new Log((await proxyOf(context)).url, { token: async () => tokens.shift() ?? 'renewed', warn() {} }).follow('a');
  await follower.next();
  await log.append('a', 2);

  assert.equal((await follower.next()).value.data, 2);
});

test('a conflict reads only the new entries', async () => {
  await log.append('a', 'old');
  const seen = [];

  await log.decide('a', async ([first]) => (seen.push(first) > 1 ? ['mine'] : [await log.append('a', 'faster')]));

  assert.equal(seen[0], seen[1]);
  assert.deepEqual(await data(log.read('a')), ['old', 'faster', 'mine']);
});

test('says why a consumer is held up', { timeout: 20_000 }, async () => {
  await log.append('a', 1);
  const [client, stop] = [Log.fromEnv({ warn() {} }), new AbortController()];
  const consumer = client.consume('c', 'a', () => Promise.reject(new Error('no price')), { signal: stop.signal });
  await until(() => client.consumerFailures().c);

  assert.deepEqual(client.consumerFailures(), { c: 'the entry at offset 0 fails: Error: no price' });
  stop.abort();
  await consumer;
  assert.deepEqual(client.consumerFailures(), {});
});

test('says that a handler hangs', { timeout: 30_000 }, async () => {
  await log.append('a', 1);
  const stop = new AbortController();
  const consumer = log.consume('c', 'a', () => new Promise((resolve) => (stop.signal.onabort = resolve)), { leaseMs: 1_000, signal: stop.signal });

  await until(() => log.consumerFailures().c?.startsWith('the handler of offset 0 has not returned'));
  stop.abort();
  await consumer;
  assert.deepEqual(log.consumerFailures(), {});
});

test('reads by time', async () => {
  await log.append('a', 'old');
  await sleep(5);
  await log.append('a', 'new');
  const moment = new Date((await log.readNewest('a').next()).value.timestamp);

  assert.deepEqual(await data(log.read('a', { since: moment })), ['new']);
  assert.deepEqual(await data(log.read('a', { until: moment })), ['old']);
  assert.deepEqual(await data(log.readNewest('a', { until: moment })), ['old']);
});

test('decisions happen one after another', async () => {
  const numbers = Array.from({ length: 50 }, (_, i) => i);
  let rounds = 0;
  const count = ({ a }) => (rounds++, { a: [a.length] });

  await Promise.all(numbers.map((i) => log.decideAll(i % 2 ? ['a', 'b'] : ['b', 'a'], count)));

  assert.deepEqual(await data(log.read('a')), numbers);
  assert.equal(rounds, numbers.length);
  await assert.rejects(log.append('a', 50, { expect: { a: 49 } }), ConflictError);
});

test('a decision that hangs holds up only its stream, and only until its turn lapses', async () => {
  const [hang, abort] = [Promise.withResolvers(), new AbortController()];
  const hanging = log.decide('a', () => hang.promise);
  const aborted = log.decide('a', () => ['aborted'], { signal: abort.signal });
  const late = log.decide('a', () => ['late'], { timeoutMs: 20 });
  const patient = log.decide('a', () => ['patient']);
  const other = log.decide('b', () => ['other']);
  abort.abort(new Error('enough'));

  await Promise.all([assert.rejects(aborted, /enough/), assert.rejects(late, /earlier decisions/), patient, other]);

  assert.deepEqual(await data(log.read()), ['other', 'patient']);
  hang.resolve([]);
  await hanging;
});

test('subscribers leave connections for other calls', async (context) => {
  let polls = 0;
  const url = await stranger(context, (request, response) => {
    if (request.url.includes('waitMs')) polls++;
    else response.end('{"entries":[],"next":0,"start":0,"committed":0}');
  });
  const [client, abort] = [new Log(url), new AbortController()];
  const subscribers = Array.from({ length: 9 }, () => data(client.follow('a', { signal: abort.signal })));
  await until(() => polls >= subscribers.length);

  assert.deepEqual(await data(client.read('a')), []);

  assert.equal(polls, subscribers.length); // none has given up its connection
  abort.abort();
  await Promise.all(subscribers);
});

test('a follower ends at an abort', async () => {
  await log.append('a', 'one');

  assert.deepEqual(await data(log.follow('a', { signal: AbortSignal.timeout(1_500) })), ['one']);
});

test('a slow handler keeps its lease', async () => {
  await log.append('a', 'slow');
  const stop = new AbortController();
  const seen = [];
  const handle = async (entry) => {
    seen.push(entry.data);
    await sleep(3_000);
    stop.abort();
  };

  await Promise.all([1, 2].map(() => log.consume('c', 'a', handle, { leaseMs: 1_000, signal: stop.signal })));

  assert.deepEqual(seen, ['slow']);
  assert.equal((await log.readNewest('consumer:c').next()).value.data.owner, undefined);
});

test('an entry that ends each owner is set aside', async () => {
  await log.appendAll({ a: ['fatal', 'good'] });
  await log.append('consumer:c', { streams: 'a', next: 0, owner: 'dead', leaseMs: 1_000, serial: 2, attempts: 2 });
  const stop = new AbortController();

  await log.consume('c', 'a', (entry) => stop.abort(entry.data), { attempts: 2, signal: stop.signal });

  assert.equal(stop.signal.reason, 'good');
  assert.deepEqual((await data(log.read('failed:c'))).map(({ message }) => message), ['fatal']);
});

test('a wrong path is not repeated', async () => {
  await assert.rejects(new Log(`${process.env.REPLICATEDLOG_URL}/wrong/`, { timeoutMs: 600_000 }).append('a', 1), /404/);
});

test('the token file is read again, and never shown', async (context) => {
  const tokens = [];
  const url = await stranger(context, (request, response) => tokens.push(request.headers.authorization) && response.writeHead(401).end());
  const folder = mkdtempSync(`${tmpdir()}/token`);
  context.after(() => rmSync(folder, { recursive: true }));
  writeFileSync(`${folder}/token`, '\uFEFFold-secret\r\n');
  const client = new Log(url, { tokenFile: `${folder}/token` });

  await assert.rejects(client.append('a', 1), { status: 401, message: '401 Unauthorized' });
  writeFileSync(`${folder}/token`, '\uFEFFnew-secret\n', 'utf16le');
  await assert.rejects(client.append('a', 1), { status: 401 });

  assert.deepEqual(tokens, ['Bearer old-secret', 'Bearer new-secret']);
});

test('the fixture empties no log without the testing API', async (context) => {
  process.env.REPLICATEDLOG_TEST_URL = await stranger(context, (request, response) =>
    response.writeHead(request.method === 'GET' ? 200 : 404).end('{"role":"PRIMARY"}'),
  );

  await assert.rejects((await TestLog.start()).empty(), /was not emptied/);
});

test('refuses what would lose an entry or a value', async () => {
  await assert.rejects(log.consume('c', 'a', async function* () { yield; }), /generator/);
  await assert.rejects(log.append('a', { at: new Date(NaN) }), /Invalid Date/);
  await assert.rejects(log.append('a', { why: new Error('lost') }), /lost/);
});

test('stops the consumers of a test before the next one', async () => {
  process.env.REPLICATEDLOG_TEST_URL = process.env.REPLICATEDLOG_URL;
  const fixture = await TestLog.start();
  const consumer = fixture.log.consume('c', 'a', () => {});

  await fixture.empty();

  assert.equal(await Promise.race([consumer, sleep(100, 'still runs')]), undefined);
  await fixture.stop();
});

test('the errors of the copy that require loads count as its own', async () => {
  const other = createRequire(import.meta.url)('replicated-log');
  class Maintenance extends other.HandlerUnavailableError {
    name = 'Maintenance';
  }
  await log.append('a', 'good');
  const stop = new AbortController();
  let calls = 0;
  await log.consume('c', 'a', () => {
    if (++calls === 1) throw new Maintenance('no database');
    stop.abort();
  }, { attempts: 1, signal: AbortSignal.any([stop.signal, AbortSignal.timeout(20_000)]) });
  assert.deepEqual(await data(log.read('failed:c')), []);

  const conflict = await log.append('a', 'again', { expect: { a: null } }).catch((error) => error);
  assert.notEqual(other.ConflictError, ConflictError);
  assert.deepEqual([other.ConflictError, other.LogError, other.TrimmedError].map((type) => conflict instanceof type), [true, true, false]);
  assert.equal(new other.HandlerUnavailableError() instanceof Maintenance, false);
});

test('a Map or a string in the place of an object is an error', async () => {
  await assert.rejects(data(log.read('a', { where: 'type=paid' })), /where must be an object.*String/);
  await assert.rejects(data(log.read('a', { where: new Map([['type', 'paid']]) })), /where must be an object.*Map/);
  await assert.rejects(data(log.read('a', { contains: /paid/ })), /contains must be a string/);
  await assert.rejects(log.append('a', 1, { expect: new Map([['a', null]]) }), /expect must be an object/);
  await assert.rejects(log.appendAll(new Map([['a', [1]]])), /values must be an object/);
  await assert.rejects(log.decideAll(['a'], () => new Map([['a', [1]]])), /decision must be an object/);
  await assert.rejects(log.decideAll(['a'], () => ({ a: [1] }), { start: new Map() }), /start must be an object/);
  assert.deepEqual(await data(log.read('a')), []);
});

test('an aborted erasure frees the appends behind it', async () => {
  const stop = new AbortController();
  const calls = [log.append('a', 'one'), assert.rejects(log.erase('a', { signal: stop.signal }), { name: 'AbortError' }), log.append('a', 'two')];
  stop.abort();
  await Promise.all(calls);
  assert.deepEqual(await data(log.read('a')), ['one', 'two']);
});

test('the calls behind an erasure without an answer are not sent', async (context) => {
  const url = await stranger(context, (request, response) => (request.url.includes('erase') ? response.destroy() : response.end('{"offset":7}')));
  const cut = new Log(url);
  const erasure = assert.rejects(cut.erase('a', { timeoutMs: 500 }));
  const behind = [cut.append('a', 1), cut.decide('a', () => [2]), cut.erase('b')];
  await Promise.all([erasure, ...behind.map((call) => assert.rejects(call, { name: 'UnavailableError', message: /earlier erasure/ }))]);
  assert.equal((await cut.append('a', 3)).offset, 7);
  await cut.close();
});

test('the close finishes an erasure', async () => {
  const closing = Log.fromEnv();
  await Promise.all([closing.append('a', 'secret'), closing.erase('a'), closing.close()]);
  await assert.rejects(data(log.read('a')), { name: 'ErasedError' });
});

test('the wait behind answered erasures does not count', async (context) => {
  const url = await stranger(context, (_, response) => setTimeout(() => response.end('{"offset":7,"before":7}'), 200)); // a slow node
  const slow = new Log(url, { timeoutMs: 3_000 });
  const answers = await Promise.all([...Array.from({ length: 20 }, () => slow.erase('b')), slow.append('a', 1)]);
  await slow.close();
  assert.equal(answers[20].offset, 7);
});

test('the close waits until an aborted consumer has released its name', async () => {
  await log.append('a', 1);
  const [closing, stop] = [Log.fromEnv(), new AbortController()];
  await new Promise((resolve) => void closing.consume('c', 'a', () => void setImmediate(resolve), { signal: stop.signal }));
  stop.abort();
  await closing.close();
  const [{ next, owner }] = await data(log.readNewest('consumer:c', { limit: 1 }));
  assert.deepEqual([next > 0, owner], [true, undefined]);
});

test('on Windows, the fixture suggests only the remedy that works', async (t) => {
  const { platform, env } = process;
  t.after(() => Object.defineProperties(process, { platform: { value: platform }, env: { value: env } }));
  Object.defineProperties(process, { platform: { value: 'win32' }, env: { value: {} } });
  await assert.rejects(TestLog.start(), /in a container or in WSL, and set REPLICATEDLOG_TEST_URL/);
});

test('the newest entries end at a time', async () => {
  const timeOf = async (stream) => (await log.read(stream, { start: (await log.append(stream, 'old')).offset }).next()).value.timestamp;
  const since = new Date(Number(await timeOf('a')) + 1);
  while ((await timeOf('clock')) < since);
  const values = Array.from({ length: 1_500 }, (_, i) => i);
  await log.appendAll({ a: values });
  for (const streams of ['a', 'a*']) assert.deepEqual(await data(log.readNewest(streams, { since })), values.toReversed());
});

test('an unknown option is an error in every call', async () => {
  const calls = {
    constructor: (options) => new Log('http://127.0.0.1:1', options),
    fromEnv: (options) => Log.fromEnv(options),
    append: (options) => log.append('a', 1, options),
    appendAll: (options) => log.appendAll({ a: [1] }, options),
    read: (options) => log.read('a', options).next(),
    readNewest: (options) => log.readNewest('a', options).next(),
    follow: (options) => log.follow('a', { signal: AbortSignal.abort(), ...options }).next(),
    decide: (options) => log.decide('a', () => [1], options),
    decideAll: (options) => log.decideAll(['a'], () => ({ a: [1] }), options),
    erase: (options) => log.erase('a', options),
    erasePrefix: (options) => log.erasePrefix('a', options),
    eraseEntry: (options) => log.eraseEntry(0, options),
    streams: (options) => log.streams('', options).next(),
    consume: (options) => log.consume('c', 'a', () => {}, { signal: AbortSignal.abort(), ...options }),
  };
  assert.deepEqual(Object.getOwnPropertyNames(Log.prototype).filter((name) => !(name in calls)), ['ready', 'consumerFailures', 'close']);
  for (const [name, call] of Object.entries(calls)) await assert.rejects(async () => call({ untill: new Date() }), /Unknown option "untill"/, name);
  await assert.rejects(log.eraseEntry(0, { until: new Date() }), /Unknown option "until"/);
  await assert.rejects(log.erase('a', 'a reason'), /must be an object/);
  await assert.rejects(log.readNewest('a', 20).next(), /must be an object/);
});

test('erasing a prefix is a call of its own', async () => {
  await assert.rejects(log.erase('customer-*'), /call erasePrefix/);
  await assert.rejects(log.erasePrefix(''), /not empty/);
});

/** Plays a node of a log with an empty stream that ends at 10, or has lost that end. Its history waits for `opened`. */
async function nodeOf(context, logId, settings = {}) {
  const node = { forks: '', historyStatus: 200, paths: [], appends: [], ...settings };
  node.url = await stranger(context, async (request, response) => {
    const answer = (status, lines) => response.writeHead(status, { 'Log-Id': logId, 'Log-Forks': node.forks }).end(lines.map((line) => JSON.stringify(line)).join('\n'));
    node.paths.push(request.url);
    if (request.url.endsWith('history')) return Promise.resolve(node.opened).then(() => answer(node.historyStatus, [{}]));
    if (request.method === 'GET') return answer(200, [{ entries: [], next: 10, committed: 10 }]);
    const lines = (await Array.fromAsync(request)).join('').trim().split('\n');
    const place = request.headers['log-place'];
    node.appends.push({ count: lines.length, place });
    return node.isShort && place ? answer(409, [{ type: 'log-replaced', lostFrom: 7, lostBefore: 10 }]) : answer(200, lines.map(() => ({ offset: 10 })));
  });
  return node;
}

test('a silent node delays the first call briefly, and its late answer counts', async (context) => {
  const { promise: opened, resolve: open } = Promise.withResolvers();
  const client = new Log([(await nodeOf(context, 'A')).url, (await nodeOf(context, 'B', { forks: '10/A', opened })).url]);
  const begun = performance.now();

  assert.equal((await client.append('a', 1)).logId, 'A');
  assert.ok(performance.now() - begun > 490 && performance.now() - begun < 2_000);
  open();
  while ((await client.append('a', 2)).logId !== 'B') assert.ok(performance.now() - begun < 10_000);
});

test('a silent node does not keep the process from ending', async (context) => {
  const urls = [(await nodeOf(context, 'A')).url, (await nodeOf(context, 'A', { opened: new Promise(() => {}) })).url];
  const program = `import { Log } from 'replicated-log'; await new Log('${urls}').append('a', 1); const done = Date.now();
    process.on('exit', () => (process.exitCode = Date.now() - done < 2000 ? 0 : 3));`;

  assert.deepEqual(await once(spawn(process.execPath, ['--input-type=module', '-e', program]), 'exit'), [0, null]);
});

test('calls at once share a survey, and the next call asks again', async (context) => {
  const [one, other] = [await nodeOf(context, 'A'), await nodeOf(context, 'B')];
  const client = new Log([one.url, other.url]);

  await Promise.all(['a', 'b', 'c'].map((stream) => assert.rejects(data(client.read(stream)), { type: 'several-logs' })));
  assert.deepEqual([one.paths, other.paths], [['/api/v1/history'], ['/api/v1/history']]);
  other.historyStatus = 503;
  assert.equal((await client.append('a', 1)).logId, 'A');
});

test('nodes without a history are asked once', async (context) => {
  const nodes = [await nodeOf(context, 'A', { historyStatus: 404 }), await nodeOf(context, 'A', { historyStatus: 404 })];
  const client = new Log(nodes.map(({ url }) => url));
  await client.append('a', 1);
  await client.append('a', 2);

  assert.equal(nodes.flatMap(({ paths }) => paths).filter((path) => path.endsWith('history')).length, 2);
});

test('a lost place fails only its own append in a shared request', async (context) => {
  const node = await nodeOf(context, 'B', { forks: '5/A', isShort: true });
  const client = new Log(node.url);
  const beside = [];

  await assert.rejects(client.decide('a', () => beside.push(client.append('b', 1), client.append('b', 2)) && ['decided']), { lostFrom: 7, lostBefore: 10 });
  assert.equal((await Promise.all(beside)).length, 2);
  assert.ok(node.appends.some(({ count, place }) => count > 1 && place === '5/A,10/B'));
});
