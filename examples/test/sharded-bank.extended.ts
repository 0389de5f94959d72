import { expect, test } from 'vitest';
import { run } from './example.ts';

test('sharded-bank: transfers keep the total when a whole shard crashes', { timeout: 300_000 }, async () => {
  expect(await run('services/sharded-bank/main.ts')).toEqual([
    'ada is on shard 0, and bob on shard 1',
    'transfer failed: insufficient funds',
    'balances: 70 and 30',
    '20 more accounts hold 20000',
    'killed all members of shard 1 during 100 transfers',
    'after the restart, all transfers succeeded, and the total is 20000',
  ]);
});
