import { ManualClock } from '@dsys/core/driver';
import { expect, test } from 'vitest';
import { testKvCluster } from '../../src/testing/index.ts';

test('a test cluster on a ManualClock starts, and expires a key when the test advances the clock', async () => {
  const clock = new ManualClock();
  const cluster = await testKvCluster({ clock });
  const kv = cluster.member('n1');
  await kv.put('session', 'ada', { ttlSeconds: 5 });
  expect(await kv.get('session')).toMatchObject({ version: 1 });
  await clock.advanceAsync(8_000);
  expect(await kv.count({ prefix: '' })).toBe(0);
  await cluster.close();
});
