import { expect, test } from 'vitest';
import { ManualClock } from '../../../src/driver/time/manual-clock.ts';
import { SnapshotPacer } from '../../../src/service/snapshots/snapshot-pacer.ts';
import { ENTRY_HEAP_BYTES } from '../../../src/snapshots/log-limits.ts';

const MIB = 2 ** 20;

function pacing(snapshotAfterBytes: number | null = 2 * MIB) {
  const clock = new ManualClock();
  const node = { taking: { name: 'a' }, settings: { snapshotAfterBytes }, snapshotWrittenBytes: 0 };
  const pacer = new SnapshotPacer({ logView: () => node, status: () => node }, clock);
  const proposed: number[] = [];
  let count = 0;

  /** Offers entries, lets time pass, and returns the number of entries that still wait. */
  function offer(entries: number, ms = 0, mib = 1): number {
    for (let i = 0; i < entries; i++) {
      const [number, bytes] = [count++, mib * MIB - ENTRY_HEAP_BYTES];
      if (pacer.admit(bytes)) proposed.push(number);
      else pacer.wait(bytes, () => proposed.push(number));
    }
    clock.advance(ms);
    expect(proposed).toEqual([...proposed.keys()]);
    return count - proposed.length;
  }
  return { clock, node, pacer, offer };
}

test('the log grows by snapshotAfterBytes, and then as fast as the snapshot, until that is complete', () => {
  const { clock, node, offer } = pacing();
  expect(offer(10, 100)).toBe(8);
  node.snapshotWrittenBytes = 3 * MIB;
  expect(offer(1, 5)).toBe(6);
  node.taking = null;
  expect([offer(0, 5), offer(10), clock.pending.wakers]).toEqual([0, 0, 0]);
});

test('a stalled snapshot delays entries once, and not again until it progresses', () => {
  const { node, offer } = pacing();
  expect([offer(3, 245), offer(0, 5), offer(100)]).toEqual([1, 0, 0]);
  node.snapshotWrittenBytes = MIB;
  expect(offer(3)).toBe(2);
});

test('a snapshot that barely progresses delays an entry by 250 ms, and leaves no debt', () => {
  const { node, offer } = pacing();
  expect(offer(2, 0, 50)).toBe(1);
  node.snapshotWrittenBytes = 1;
  expect([offer(0, 250), offer(1)]).toEqual([0, 1]);
  node.snapshotWrittenBytes = 2;
  expect(offer(0, 5)).toBe(0);
});

test('the next snapshot starts with the full credit', () => {
  const { node, offer } = pacing();
  offer(3, 250);
  node.taking = { name: 'b' };
  expect(offer(3)).toBe(1);
});

test('release proposes the waiting entries, and leaves no timer', () => {
  const { clock, pacer, offer } = pacing();
  offer(5);
  pacer.release();
  expect([offer(0), clock.pending.wakers]).toEqual([0, 0]);
});

test('a small log is not paced, and neither is one without a size limit', () => {
  expect([pacing(1_000).offer(4, 0, 0.25), pacing(null).offer(100)]).toEqual([0, 0]);
});
