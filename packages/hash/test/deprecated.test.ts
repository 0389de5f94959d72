import { expect, test } from 'vitest';
import { deferKey, flushKeys, settleKeys, waits } from '../src/batch/index.js';

test('deprecated exports are aliases of their replacements', () => {
  expect(waits).toBe(deferKey);
  expect(settleKeys).toBe(flushKeys);
});
