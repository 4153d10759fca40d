import { afterAll, beforeEach, expect, test, vi } from 'vitest';
import { useTestLog } from 'replicated-log/testing';

const log = await useTestLog({ beforeEach, afterAll });

test.each(['first', 'second'])('the %s test has an empty log', async (value) => {
  expect((await log.append('a', value)).offset).toBe(0);
});

test('fake timers stop no append', async () => {
  vi.useFakeTimers();
  try {
    await log.append('a', 1);
    expect((await log.append('a', 2)).offset).toBe(1);
  } finally {
    vi.useRealTimers();
  }
});
