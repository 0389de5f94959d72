import { expect, test } from 'vitest';
import { run } from './example.ts';

test('shopping-cart: additions and removals on both sides of a partition are preserved', async () => {
  expect(await run('key-value/shopping-cart.ts')).toEqual([
    'while Rome is cut off, both cities accept writes',
    'Berlin shows: bread, milk',
    'Rome shows: salt',
    'afterwards Paris shows: bread, salt',
  ]);
});

test('profile: concurrent updates remain as siblings until a client merges them', async () => {
  expect(await run('key-value/profile.ts')).toEqual([
    'while Rome is cut off, both cities accept writes',
    'afterwards Paris finds: Ada L. in Paris; Ada in Berlin',
    'it writes one in their place, and Rome reads: Ada L. in Berlin',
  ]);
});

test('bank-balance: only one of two withdrawals across a partition is paid', async () => {
  expect(await run('services/bank-balance.ts')).toEqual([
    'Paris, with the majority: paid',
    'Berlin is cut off, and a stale read still shows 100',
    'Berlin, after the partition: refused',
    'balance: 0',
  ]);
});

test('two-data-centres: one data center can commit alone but cannot elect a leader', async () => {
  expect(await run('advanced/two-data-centres.ts')).toEqual([
    "the line is down, and the leader's centre decides: open until six",
    'the leader dies, and without the line no node takes over',
    'the line is back, and the other centre reads: open until six',
  ]);
});

test('store-figures: merged sketches report the distinct key count and the hottest keys', async () => {
  const [copies, most] = await run('sketches/store-figures.ts');
  expect(copies).toBe('3000 copies on all nodes, of about 1000 keys');
  expect(most).toMatch(/^asked for most: product\/0 \d+ times, product\/1 /u);
});
