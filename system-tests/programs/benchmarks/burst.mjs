// Makes appends at once, and then one at a time: burst.mjs COUNT. It also runs with the package of a release.

import { readdirSync } from 'node:fs';
import { Log } from 'replicated-log';

const [log, count, message] = [Log.fromEnv(), Number(process.argv[2]), 'x'.repeat(100)];
const files = readdirSync('/proc/self/fd').length;
let connections = 0;
const watch = setInterval(() => (connections = Math.max(connections, readdirSync('/proc/self/fd').length - files)), 50);
let began = performance.now();
const results = await Promise.allSettled(Array.from({ length: count }, () => log.append('burst', message)));
const offsets = results.flatMap(({ value }) => value?.offset ?? []);
const rate = (1_000 * offsets.length) / (performance.now() - began);
clearInterval(watch);
began = performance.now();
for (let i = 0; i < 1_000; i++) await log.append('burst', message);
const isOrdered = offsets.every((offset, i) => i === 0 || offset > offsets[i - 1]);
const lone = 1e6 / (performance.now() - began);
console.log(`${rate.toFixed(0)}/s at once, ${count - offsets.length} failed, ${connections} connections, in order: ${isOrdered}; ${lone.toFixed(0)}/s one at a time`);
await log.close();
