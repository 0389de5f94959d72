/** Calls that exceed a limit of a single node. */
import { ManualClock } from '@dsys/core/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { expect, onTestFinished, test } from 'vitest';
import { CasRegister, PaxosNode } from '../src/driver/index.ts';

const partsOf = (clock: ManualClock) => ({
  id: 'n1',
  transport: memoryNetwork().join('n1'),
  storage: openMemory(),
  clock,
});

/** Runs the node's turns until a promise settles, for at most one virtual second. */
async function during<T>(clock: ManualClock, promise: Promise<T>): Promise<T | 'pending'> {
  const elapse = async () => {
    for (let step = 0; step < 100; step++) {
      await clock.settle();
      clock.advance(10);
    }
    return 'pending' as const;
  };
  return Promise.race([promise, elapse()]);
}

test('a proposal that finds the node busy continues once there is capacity', async () => {
  const clock = new ManualClock();
  const limits = { outstanding: 1 };
  const node = await PaxosNode.bootstrap({ ...partsOf(clock), name: 'leader', acceptors: ['n1'], limits });
  onTestFinished(() => node.close());
  const decisions = Promise.all([1, 2].map((value) => node.propose(Uint8Array.of(value))));
  expect(await during(clock, decisions)).toEqual([Uint8Array.of(1), Uint8Array.of(1)]);
});

test('compareAndSet rejects a new value that is too large or is not bytes', async () => {
  const clock = new ManualClock();
  const node = await CasRegister.bootstrap({ ...partsOf(clock), cluster: 'flags', members: [{ id: 'n1' }] });
  onTestFinished(() => node.close());
  for (const next of [new Uint8Array(2 ** 21), 'text' as never])
    await expect(during(clock, node.compareAndSet('k', null, next))).rejects.toThrow(/^next must be/);
});
