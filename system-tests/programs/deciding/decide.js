// Makes four decisions. The number in the file STEP says how far the program may go: each decision has two steps.
import { readFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { Log } from 'replicated-log';

async function awaitStep(step) {
  while (Number(readFileSync(process.env.STEP, 'utf8')) < step) await setTimeout(20);
}

const log = Log.fromEnv();
for (let number = 1; number <= 4; number++) {
  await awaitStep(2 * number - 1);
  await log.decide('node', async () => {
    console.log(`deciding ${number}`);
    await awaitStep(2 * number);
    return [number];
  });
  console.log(`done ${number}`);
}
