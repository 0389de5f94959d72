/** The limits and pauses that hold calls back, and when they end. */
import { expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/index.ts';
import { MAX_VALUE_BYTES } from '../../src/replicated/shards/limits.ts';
import { Admission } from '../../src/service/client/admission.ts';
import { Emitter } from '../../src/service/emitter.ts';
import { delayEarlyRemovals } from '../../src/shards/safe-removal.ts';
import { Scheduler } from '../../src/shards/scheduler.ts';
import { manualTime, observed } from '../service/fakes.ts';
import { openShard, PlainShard } from './plain-shard.ts';

const TRANSACTION = { id: '', home: 2, deadline: { ms: 100, clockEpoch: 0 }, timeoutMs: 100 };

test('keys whose values together exceed the limit are not locked', () => {
  const shard = new PlainShard(openShard(0, 3));
  for (const key of ['cy', 'dan']) shard.call('append', [key], null, null, [new Uint8Array(MAX_VALUE_BYTES / 2)]);
  expect(() => shard.call('$lock', ['cy', 'dan'], null, TRANSACTION)).toThrow('the size of the values');
  expect(shard.state.lockedKeys.size).toBe(0);
});

test('the pause in which a backup was taken ends with its restore', () => {
  const shard = new PlainShard(openShard(0, 3));
  shard.call('$pause', 60_000);
  shard.context.clusterId = 'restored';
  shard.call('$open', []);
  expect(shard.call('$lock', ['cy'], null, TRANSACTION)).toMatchObject({ type: 'held' });
});

test("completed calls do not count against their shard when another shard's backlog fills the budget", async () => {
  const scheduler = new Scheduler(new Admission(new ManualClock(), 100_000), 2, 1_000);
  const deadline = { atMs: 1_000, signal: undefined };
  const call = (shard: number, start: () => Promise<unknown>) =>
    scheduler.run({ shards: [shard], isSingleKey: false, keysToLock: [], bytes: 10_000, deadline, start });
  for (let i = 0; i < 20; i++) await call(0, async () => 'done');
  const backlog = Array.from({ length: 150 }, () => call(1, () => new Promise(() => {})));
  await expect(Promise.race(backlog)).rejects.toMatchObject({ code: 'overloaded' });
  expect(await call(0, async () => 'done')).toBe('done');
});

test('the last old voter is removed only once clients have had time to learn of a new one', async () => {
  const { clock, advance } = manualTime();
  const voters = (...ids: string[]) => ids.map((id) => ({ id, state: 'voter' }));
  const events = new Emitter<{ members: object[] }>(['members']);
  const members = { list: async () => voters('old'), remove: async (_: string) => 'removed' };
  await delayEarlyRemovals({ members, on: events.on.bind(events) } as never, clock, new AbortController().signal);
  await advance(60_000);
  events.emit('members', () => voters('old', 'new'));
  await advance();
  const removal = observed(members.remove('old'));
  await advance(1_000);
  expect(removal()).toBe('pending');
  await advance(60_000);
  expect(removal()).toBeUndefined();
});
