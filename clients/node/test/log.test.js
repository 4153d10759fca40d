// What only this client does. ../../scenarios.txt has what all clients do.

import assert from 'node:assert/strict';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { after, beforeEach, test } from 'node:test';
import { setTimeout as sleep } from 'node:timers/promises';
import { ConflictError, Log } from 'replicated-log';
import { TestLog, useTestLog } from 'replicated-log/testing';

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
  await Promise.all(Array.from({ length: 8 }, () => log.decide('a', (entries) => [entries.length])));

  assert.deepEqual(await data(log.read('a')), [0, 1, 2, 3, 4, 5, 6, 7]);
  await assert.rejects(log.append('a', 8, { expect: { a: 7 } }), ConflictError);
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
