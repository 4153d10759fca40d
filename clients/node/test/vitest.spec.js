import { afterAll, beforeEach, expect, test } from 'vitest';
import { useTestLog } from 'replicated-log/testing';

const log = await useTestLog({ beforeEach, afterAll });

test.each(['first', 'second'])('the %s test has an empty log', async (value) => {
  expect((await log.append('a', value)).offset).toBe(0);
});
