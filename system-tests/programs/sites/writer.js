// Appends orders with keys, one after the other, and prints the offset and the message of each. Any failure ends it.

import { setTimeout } from 'node:timers/promises';
import { Log } from '../../../clients/node/dist/index.js';

const log = Log.fromEnv({ timeoutMs: 300_000 });
for (let number = 0; ; number++) {
  const message = JSON.stringify({ eventId: `node-${number}` });
  const { offset } = await log.append('order-1', message, { key: `node-${number}` });
  console.log(`${offset} ${message}`);
  await setTimeout(300);
}
