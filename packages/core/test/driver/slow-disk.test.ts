import { expect, test } from 'vitest';
import { type Stage, stage } from './puppet.ts';

/** Performs `count` flushes that take `ms` each. */
async function flush({ driver, clock, storage }: Stage, count: number, ms: number): Promise<void> {
  for (let i = 0; i < count; i++) {
    storage.hang();
    driver.tell({ type: 'do', outputs: [{ type: 'persist', id: driver.status().counts.flushes + 1, writes: ['x'] }] });
    await clock.settle();
    clock.advance(ms);
    storage.unhang();
    await clock.settle();
  }
}

test('a ready node warns while its flushes are slow, but not after a single slow flush', async () => {
  const one = await stage();
  await flush(one, 1, 300);
  expect(one.driver.health().warnings).toEqual([]);
  await flush(one, 30, 300);
  expect(one.driver.health()).toMatchObject({
    ready: true,
    warnings: [{ code: 'disk-slow', detail: expect.stringContaining('the disk is slow: recent flushes took 300 ms') }],
  });
  await flush(one, 2, 1);
  expect(one.driver.health().warnings).toEqual([]);
});

test('the warning starts at warnFlushMs, and expires after 15 s without a flush', async () => {
  const one = await stage({ limits: { warnFlushMs: 20 } });
  await flush(one, 1, 80);
  one.clock.advance(14_999);
  expect(one.driver.health().warnings).toHaveLength(1);
  one.clock.advance(1);
  expect(one.driver.health().warnings).toEqual([]);
});

test('an occasional fast flush does not prolong the warning', async () => {
  const one = await stage();
  await flush(one, 10, 900);
  one.clock.advance(10_000);
  await flush(one, 1, 1);
  expect(one.driver.health().warnings).toHaveLength(1);
  one.clock.advance(5_000);
  expect(one.driver.health().warnings).toEqual([]);
});

test('if the storage shares the thread pool, the warning and the reason name the pool', async () => {
  const one = await stage();
  const status = one.storage.status.bind(one.storage);
  one.storage.status = () => ({ ...status(), sharesThreadPool: true });
  await flush(one, 1, 900);
  one.storage.hang();
  one.driver.tell({ type: 'do', outputs: [{ type: 'persist', id: 2, writes: ['x'] }] });
  await one.clock.settle();
  one.clock.advance(1000);
  const naming = [{ code: 'disk-slow', detail: expect.stringMatching(/thread pool.*UV_THREADPOOL_SIZE/) }];
  expect(one.driver.health()).toMatchObject({ reasons: naming, warnings: naming });
});

test('a node whose log is on a shared volume is ready, and warns with a remedy', async () => {
  const one = await stage();
  const status = one.storage.status.bind(one.storage);
  one.storage.status = () => ({ ...status(), sharedVolume: 'NFS' });
  expect(one.driver.health()).toMatchObject({
    ready: true,
    warnings: [{ code: 'shared-volume', detail: expect.stringMatching(/\(NFS\).*move its directory to a local disk/) }],
  });
});
