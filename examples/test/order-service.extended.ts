import { expect, test } from 'vitest';
import { run } from './example.ts';

test('order-service: three releases and a rollback under load fail no call', { timeout: 300_000 }, async () => {
  expect(await run('services/order-service/main.ts')).toEqual([
    'before the activation, n1 can return to release 1',
    'release 2 is active: {"stateVersion":2,"commands":{"place":1}}',
    expect.stringMatching(/^release 1 is now refused: .*state version 2, which this member does not implement/),
    'release 3 is active: {"stateVersion":2,"commands":{"place":2}}',
    'a duplicate: place failed: order USD-0 exists',
    expect.stringMatching(/^(\d{2,}) orders placed, \1 stored, 0 wrong, 0 calls failed$/),
  ]);
});
