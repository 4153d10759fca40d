// Compares the client with a bare loop of fetch, and reads the stream "million". ClientsBenchmark runs it.

import { readFileSync } from 'node:fs';
import { Log } from '../../../clients/node/dist/index.js';

async function rate(append) {
  const began = performance.now();
  for (let i = 0; i < 500; i++) await append();
  return 500_000 / (performance.now() - began);
}

const median = (values) => values.slice(4).sort((a, b) => a - b)[4];
const log = Log.fromEnv();
const message = 'x'.repeat(100);
const bare = () => ({ method: 'POST', headers: { 'Content-Type': 'application/json' }, body: JSON.stringify({ message }) });
const [rates, ratios] = [[], []];
for (let round = 0; round < 12; round++) {
  rates.push(await rate(() => log.append('a', message)));
  ratios.push(rates[round] / (await rate(async () => (await fetch(`${process.env.REPLICATEDLOG_URL}/api/v1/streams/a`, bare())).json())));
}
console.log(`${median(rates).toFixed(0)} appends/s, ${median(ratios).toFixed(2)} of a bare loop`);

// Not resourceUsage, whose peak begins with that of the parent process.
const peakKb = () => Number(/VmHWM:\s*(\d+)/.exec(readFileSync('/proc/self/status', 'utf8'))[1]);
let count = 0;
for await (const entry of log.read('million')) {
  if (++count === 100_000 || count === 1_000_000) console.log(`at most ${peakKb() >> 10} MB until entry ${count} of ${entry.stream}`);
}
