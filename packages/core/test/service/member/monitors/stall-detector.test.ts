import { expect, test, vi } from 'vitest';
import { STALL_TICK_MS, StallDetector } from '../../../../src/service/member/monitors/stall-detector.ts';

interface Situation {
  /** The status of n1 at a tick. By default, it has applied all that it knows of, and follows n2. */
  status?(tick: number): object;
  /** The outcome of its read barriers. By default, they never end. */
  barrier?: string;
  isSnapshotting?: boolean;
}

test.each<[string, Situation, number | null, number]>([
  ['a follower that applies no committed entry', { status: () => ({ commitIndex: 1, durableIndex: 1 }) }, 3_000, 1],
  ['a leader that applies no chosen entry', { status: () => ({ leader: 'n1', chosenIndex: 1 }) }, 3_000, 0],
  ['a follower that is catching up', { status: (tick) => ({ commitIndex: 99, appliedIndex: tick }) }, null, 0],
  [
    'a follower that encodes a snapshot',
    { status: () => ({ commitIndex: 1, durableIndex: 1 }), isSnapshotting: true },
    null,
    0,
  ],
  ['one whose log also waits for the disk', { status: () => ({ commitIndex: 1 }), isSnapshotting: true }, 3_000, 1],
  ['an idle follower whose barrier hangs', {}, 4_250, 1],
  ['an idle follower whose barriers fail', { barrier: 'unknown' }, 4_250, 9],
  ['an idle follower that is up to date', { barrier: 'readable' }, null, 3],
  ['an idle leader', { status: () => ({ leader: 'n1' }) }, null, 0],
  ['a member without a leader', { status: () => ({ leader: null }) }, null, 0],
  ['a member whose leader keeps changing', { status: (tick) => ({ leader: `m${tick}` }) }, null, 0],
])('the time until %s counts as stalled, and its number of barriers', async (_, situation, stalledAtMs, barriers) => {
  let tick = 0;
  const read = vi.fn(() => new Promise((resolve) => situation.barrier && resolve({ outcome: situation.barrier })));
  const node = { read, status: () => ({ leader: 'n2', appliedIndex: 0, ...situation.status?.(tick) }) };
  const detector = new StallDetector({ id: 'n1', node: node as never, silenceMs: 2_000 });
  async function* snapshot() {
    for (;;) yield new Uint8Array(1);
  }
  const chunks = detector
    .observe({ snapshot } as never)
    .snapshot({} as never)
    [Symbol.asyncIterator]();
  while (tick < 25 && !detector.isStalled) {
    tick++;
    if (situation.isSnapshotting) await chunks.next();
    detector.tick();
    for (let i = 0; i < 5; i++) await null;
  }
  expect(detector.reasons().length > 0 ? tick * STALL_TICK_MS : null).toBe(stalledAtMs);
  expect(read).toHaveBeenCalledTimes(barriers);
});
