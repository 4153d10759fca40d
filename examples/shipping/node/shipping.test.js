import assert from 'node:assert/strict';
import { after, beforeEach, test } from 'node:test';
import { useTestLog } from 'replicated-log/testing';
import { ship } from './shipping.js';

const log = await useTestLog({ beforeEach, after });

test('ships a paid order once', async () => {
  await log.append('order-17', { type: 'paid' });

  await ship(log, 'order-17');
  await ship(log, 'order-17');

  const types = [];
  for await (const entry of log.read('order-17')) types.push(entry.data.type);
  assert.deepEqual(types, ['paid', 'shipped']);
});
