import { once } from 'node:events';
import type { AddressInfo } from 'node:net';
import { ConflictError } from 'replicated-log';
import { setUpTestLog } from 'replicated-log/testing';
import { app } from './shop';

const fixture = setUpTestLog({ beforeAll, beforeEach, afterAll });

test('a payment is decided once', async () => {
  const server = app.listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}/other-payments/17`;
  const pay = async () => (await fetch(url, { method: 'POST', headers: { 'Content-Type': 'application/json' }, body: '{"id":1}' })).text();

  const answers = [await pay(), await pay()];
  server.close();

  expect(answers).toEqual(['{"offset":0}', '{"offset":null}']);
  expect((await fixture.log.read('order-17').next()).value?.data).toEqual({ type: 'paid', id: 1 });
}, 30_000);

test('errors keep their class, also with fake timers', async () => {
  jest.useFakeTimers();
  await fixture.log.append('order-17', 1);

  await expect(fixture.log.append('order-17', 2, { expect: { 'order-17': null } })).rejects.toBeInstanceOf(ConflictError);
  jest.useRealTimers();
}, 30_000);
