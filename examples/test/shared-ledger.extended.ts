import { expect, test } from 'vitest';
import { run } from './example.ts';

test('shared-ledger: four replicas tolerate the failure of one', async () => {
  expect(await run('services/shared-ledger/main.ts')).toEqual([
    'acme pays bolt 30, and has 70',
    'acme pays bolt 80: pay failed: acme has 70',
    'acme pays bolt -50: NotApplied',
    'n1 is gone; bolt pays corn 5, and has 125',
    'n1 is back, n4 is gone; bolt has 125',
  ]);
});
