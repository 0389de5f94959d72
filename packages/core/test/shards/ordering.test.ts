/** Operations of several steps, when one request is slow or fails. */
import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { NotApplied } from '../../src/replicated/errors.ts';
import { deadlineIn, pause } from '../../src/service/deadline.ts';
import { Coordinator } from '../../src/shards/coordinator.ts';
import { freeze } from '../../src/shards/freeze.ts';
import { importPages } from '../../src/shards/importer.ts';
import type { Links } from '../../src/shards/links.ts';
import { acceptDataLoss } from '../../src/shards/maintenance.ts';
import { openIfConsistent } from '../../src/shards/opening.ts';
import { openShard, PlainShard } from './plain-shard.ts';

/** Each of these values fills a batch of an import. */
const LARGE = new Uint8Array(2 ** 18);

/** `cy` and `dan` are on shard 0, `fay` is on shard 1, and `ada` on shard 2. */
function threeShards() {
  const shards = [0, 1, 2].map((shard) => new PlainShard(openShard(shard, 3)));
  const clock = new ManualClock();
  /** By `NAME SHARD`. The next such request waits for it, or fails with it. */
  const faults = new Map<string, () => Promise<void>>();
  const links: Links = {
    shardCount: 3,
    clock,
    signal: new AbortController().signal,
    async send(shard, { kind, name, args }) {
      const fault = faults.get(`${name} ${shard}`);
      faults.delete(`${name} ${shard}`);
      await fault?.();
      return shards[shard]![kind](name, ...args);
    },
  };
  const newDeadline = () => deadlineIn(clock, 1_000);
  return {
    shards,
    clock,
    links,
    newDeadline,
    target: { links, stateVersion: 1, newDeadline },
    delay: (request: string, ms = 100) => faults.set(request, () => pause(clock, ms)),
    fail: (request: string, code: NotApplied['code']) =>
      faults.set(request, () => Promise.reject(new NotApplied(code, request))),
    /** Advances the time until a promise settles. */
    async finish<T>(promise: Promise<T>): Promise<T> {
      let isSettled = false;
      promise.finally(() => (isSettled = true)).catch(() => undefined);
      for (await clock.settle(); !isSettled && clock.now() < 10_000; await clock.settle()) clock.advance(10);
      return promise;
    },
  };
}

test('freeze resolves only once the slowest shard is frozen', async () => {
  const { shards, links, newDeadline, delay, finish } = threeShards();
  delay('$freeze 1');
  await finish(freeze(links, newDeadline()));
  expect(shards.map(({ state }) => state.frozenAt !== undefined)).toEqual([true, true, true]);
});

test('an import sends no batch after one that failed, so that a second attempt can resume', async () => {
  const { shards, target, fail, finish } = threeShards();
  const pages = ['cy', 'dan'].map((key) => [[key, LARGE] as const]);
  fail('$importValues 0', 'unavailable');
  await expect(finish(importPages(target, pages, {}))).rejects.toMatchObject({ code: 'unavailable' });
  expect(shards[0]!.state.imported!.entries).toBe(0);
  expect(await finish(importPages(target, pages, {}))).toEqual({ keys: 2, skippedKeys: 0 });
});

test('an import closes no shard if expectedKeys is invalid', async () => {
  const { shards, target, finish } = threeShards();
  await expect(finish(importPages(target, [], { expectedKeys: -1 }))).rejects.toThrow(/^expectedKeys must be/);
  expect(shards.map(({ state }) => state.imported)).toEqual([undefined, undefined, undefined]);
});

test('an import that a later one has superseded opens no shard', async () => {
  const { shards, target, finish } = threeShards();
  const onProgress = () => void shards[2]!.call('$beginImport');
  await expect(finish(importPages(target, [[]], { onProgress }))).rejects.toThrow('Shard 2 has received a later');
  expect(shards.map(({ state }) => state.imported!.isComplete)).toEqual([false, false, false]);
});

test.each(['$recount 2', '$forgetOrigin 2'])('acceptDataLoss rejects if the request %s fails', async (request) => {
  const { shards, links, newDeadline, fail, finish } = threeShards();
  shards[2]!.call('$recordOrigins', [[0, 'a lost cluster']]);
  Object.assign(shards[0]!.state, { isOpen: false, inconsistentWith: [2] });
  fail(request, 'unavailable');
  await expect(finish(acceptDataLoss(links, newDeadline()))).rejects.toMatchObject({ message: request });
});

test('a new shard opens only after all others have recorded its origin', async () => {
  const { shards, links, newDeadline, delay, finish } = threeShards();
  shards[0]!.state.isOpen = false;
  delay('$recordOrigins 2');
  await finish(openIfConsistent(links, 0, newDeadline()));
  expect(shards.map(({ state }) => state.isOpen && state.origins?.has(0))).toEqual([true, true, true]);
});

test('a closing client waits for the late reply to a lock request, and releases that lock', async () => {
  const { shards, clock, links, delay, finish } = threeShards();
  const coordinator = new Coordinator(links, 1_000);
  const request = { kind: 'call', name: 'append', args: [[1, 1]] } as const;
  delay('$lock 0');
  await expect(finish(coordinator.run(['cy', 'ada'], request, deadlineIn(clock, 50)))).rejects.toThrow(NotApplied);
  await finish(coordinator.drain());
  expect([clock.now(), shards[0]!.state.locks.size]).toEqual([100, 0]);
});
