// Ships each paid order once, however many services try: node shipping.js CONSUMER

import { pathToFileURL } from 'node:url';
import { Log } from 'replicated-log';

/** @type {(log: Log, order: string) => Promise<unknown>} */
export const ship = (log, order) =>
  log.decide(order, (/** @type {import('replicated-log').Entry<{ type: string }>[]} */ entries) => {
    const types = entries.map((entry) => entry.data.type);
    return types.includes('paid') && !types.includes('shipped') ? [{ type: 'shipped' }] : [];
  });

if (import.meta.url === pathToFileURL(process.argv[1]).href) {
  const stop = new AbortController();
  process.once('SIGTERM', () => stop.abort());
  const log = Log.fromEnv();
  await log.consume(process.argv[2], 'order-*', (entry) => ship(log, entry.stream), { signal: stop.signal });
}
