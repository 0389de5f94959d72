/** A timeout tells a busy lock from an outage. */
import { describe, expect, test } from 'vitest';
import type { Kv, LockOptions } from '../../src/index.ts';
import { virtualCluster } from '../virtual-cluster.ts';

const timeout = (cause: string) => ({ name: 'NotApplied', code: 'timeout', message: expect.stringContaining(cause) });

describe.each([
  ['a lock', (kv: Kv, options?: LockOptions) => kv.lock('name', options)],
  ['a permit', (kv: Kv, options?: LockOptions) => kv.semaphore('name', 1).acquire(options)],
  ['a leadership', (kv: Kv, options?: LockOptions) => kv.elect('name').campaign('value', options)],
])('a timeout while waiting for %s', (_, acquire) => {
  test('says whether it was held or the store did not respond', async () => {
    const { cluster, a, b, finish } = await virtualCluster();
    await finish(acquire(b));
    await expect(finish(acquire(a, { timeoutMs: 300 }))).rejects.toMatchObject(timeout('held by others'));

    cluster.partition(a.id);
    await expect(finish(acquire(a, { timeoutMs: 300 }))).rejects.toMatchObject(timeout('did not respond'));
  });

  test('names an outage that began during the wait, and outlasted the lease', async () => {
    const { cluster, a, b, finish, elapse } = await virtualCluster();
    await finish(acquire(b));
    const waiting = acquire(a, { timeoutMs: 4_000, ttlSeconds: 3 });
    await elapse(300);

    cluster.partition(a.id);
    await expect(finish(waiting)).rejects.toMatchObject(timeout('did not respond'));
  });
});
