// Prints the orders: witness.js follow|consume. After a replaced log, the follower tries to resume behind its last entry.

import { Log, LogReplacedError } from '../../../clients/node/dist/index.js';

const log = Log.fromEnv();
if (process.argv[2] === 'consume') {
  await log.consume('node', 'order-1', ({ message }) => console.log(message));
} else {
  let place = { start: 'oldest' };
  for (const reader of ['running', 'resumed']) {
    try {
      for await (const entry of log.follow('order-*', place)) {
        console.log(entry.message);
        place = { start: entry.offset + 1, logId: entry.logId, lastEntry: entry.position };
      }
    } catch (error) {
      if (!(error instanceof LogReplacedError)) throw error;
      console.log(reader, error.message);
    }
  }
}
await log.close();
