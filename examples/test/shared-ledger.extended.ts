import { expect, test } from 'vitest';
import { run } from './example.js';

test('shared-ledger: four replicas tolerate the failure of one', async () => {
  expect(await run('shared-ledger/main.ts')).toEqual([
    'acme pays bolt 30: { balance: 70 }',
    "acme pays bolt 80: { refused: 'acme has 70' }",
    'the replica of acme is gone; bolt pays corn 5: { balance: 125 }',
    'acme is back, dune is gone; bolt has { balance: 125 }',
  ]);
});
