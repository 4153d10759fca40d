// The client agrees with clients/positions.txt.

import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { test } from 'node:test';
import { parse } from '../dist/position.js';

const lines = readFileSync(new URL('../../positions.txt', import.meta.url), 'utf8').split('\n').filter((line) => line && !line.startsWith('#'));

for (const line of lines) {
  const [, verdict, message] = /^(\S+) (.*)$/.exec(line);
  test(line, () => {
    if (verdict.startsWith('invalid:')) {
      assert.throws(() => parse(9, message), { name: 'SyntaxError', message: new RegExp(verdict.replace('invalid:', '')) });
      return;
    }
    const position = parse(9, message);
    const lists = ['aside', 'closed', 'retryOnly'].map((name) => (position[name] ?? []).join(',')).join('/');
    assert.equal(position.deleted ? 'deleted' : `valid:${lists}`, verdict === 'valid' ? 'valid://' : verdict);
  });
}
