import { expect, test } from 'vitest';
import { codeOf, KEYS, setUp } from './harness.ts';

test('failover finds the last node of 40 that is up, and refuses calls once there is none', async () => {
  const nodes = Array.from({ length: 40 }, (_, i) => `node ${i}`);
  const { pool, clock, down, ping } = await setUp({ nodes, failover: true });
  const results = async () => new Set(await Promise.all(KEYS.map((key) => pool.run(key, ping).catch(codeOf))));

  for (const id of nodes.slice(1)) down.add(id);
  await clock.advance(20_000);
  expect(await results()).toEqual(new Set(['node 0']));

  down.add('node 0');
  await clock.advance(20_000);
  // Trial calls still reach some of the nodes.
  expect(await results()).toEqual(new Set(['no-node-up', 'ECONNRESET']));
});
