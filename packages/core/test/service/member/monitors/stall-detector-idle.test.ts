import { expect, test } from 'vitest';
import { STALL_TICK_MS, StallDetector } from '../../../../src/service/member/monitors/stall-detector.ts';

/** A follower of n2 that has applied everything. */
function setUp() {
  const status = { leader: 'n2' as string | null, appliedIndex: 5, durableIndex: 5, commitIndex: 5 };
  const reads = { outcome: 'readable', count: 0 };
  const node = {
    status: () => ({ ...status, lastIndex: 9, members: null, followers: [] }),
    async read() {
      reads.count++;
      return reads;
    },
  };
  const detector = new StallDetector({ id: 'n1', node, silenceMs: 4_000 });
  detector.tick();
  async function isStalledAfter(ms: number, beforeTick: () => unknown = () => {}) {
    for (let passed = 0; passed < ms; passed += STALL_TICK_MS) {
      await beforeTick();
      detector.tick();
      for (let i = 0; i < 5; i++) await null;
    }
    return detector.isStalled;
  }
  return { status, reads, detector, isStalledAfter };
}

async function* endless() {
  for (;;) yield new Uint8Array(1);
}

test.each([
  ['Raft', { commitIndex: 9 }],
  ['Multi-Paxos', { commitIndex: undefined, chosenIndex: 9 }],
])('a %s member that is behind is stalled after 3 s without progress', async (_, behind) => {
  const { status, reads, detector, isStalledAfter } = setUp();
  Object.assign(status, behind);
  reads.outcome = 'unknown';
  expect([await isStalledAfter(2_750), detector.reasons()]).toEqual([false, []]);
  expect(await isStalledAfter(250)).toBe(true);
  expect(detector.reasons()).toEqual([{ code: 'stalled', detail: expect.stringContaining('for 3 s') }]);
  status.appliedIndex++;
  expect(await isStalledAfter(250)).toBe(false);
});

test('an idle follower confirms every 2 s that it is up to date, and is stalled if it cannot', async () => {
  const { reads, isStalledAfter } = setUp();
  expect([await isStalledAfter(20_000), reads.count]).toEqual([false, 10]);
  reads.outcome = 'unknown';
  expect([await isStalledAfter(5_750), await isStalledAfter(250)]).toEqual([false, true]);
  reads.outcome = 'readable';
  expect(await isStalledAfter(250)).toBe(false);
});

test.each<[string, (leader: string | null) => string | null]>([
  ['is the leader', () => 'n1'],
  ['has no leader', () => null],
  ['keeps changing its leader', (leader) => (leader === 'n2' ? 'n3' : 'n2')],
])('an idle member that %s is not stalled', async (_, next) => {
  const { status, reads, isStalledAfter } = setUp();
  reads.outcome = 'unknown';
  expect(await isStalledAfter(10_000, () => (status.leader = next(status.leader)))).toBe(false);
});

test.each([
  { work: 'encoding', durableIndex: 9, isStalled: false },
  { work: 'restoring', durableIndex: 9, isStalled: false },
  { work: 'encoding', durableIndex: 5, isStalled: true },
])('$work a snapshot with the durable index $durableIndex is a stall: $isStalled', async (row) => {
  const { status, detector, isStalledAfter } = setUp();
  Object.assign(status, { commitIndex: 9, durableIndex: row.durableIndex });
  let chunks!: AsyncIterable<Uint8Array>;
  const restore = async (given: typeof chunks) => void (chunks = given);
  const machine = detector.observe({ apply: () => [], snapshot: endless, restore });
  if (row.work === 'encoding') chunks = machine.snapshot();
  else await machine.restore(endless());
  const iterator = chunks[Symbol.asyncIterator]();
  expect(await isStalledAfter(10_000, () => iterator.next())).toBe(row.isStalled);
  expect(await isStalledAfter(3_000)).toBe(true);
});
