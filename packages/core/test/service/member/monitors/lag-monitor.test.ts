/** `tests/service/test/lag.test.ts` runs the monitor in clusters. */
import { expect, test } from 'vitest';
import { LagMonitor } from '../../../../src/service/member/monitors/lag-monitor.ts';
import { STALL_TICK_MS } from '../../../../src/service/member/monitors/stall-detector.ts';

type Progress = (nowMs: number) => { matchIndex: number; silentMs?: number };

/** The leader n1 commits one entry per millisecond. */
function pair(progress: Progress) {
  let nowMs = 0;
  let deliver!: (from: string, frame: Uint8Array) => void;
  const context = { leader: 'n1', node: { status: () => ({ followers: [] }) } };
  const follower = new LagMonitor(context as never, { receive: (given: typeof deliver) => (deliver = given) } as never);
  const status = () => ({ commitIndex: nowMs, followers: [{ id: 'n2', silentMs: 0, ...progress(nowMs) }] });
  const channel = { receive: () => undefined, send: (_: string, frame: Uint8Array) => deliver('n1', frame) };
  const leader = new LagMonitor({ leader: 'n1', node: { status } } as never, channel as never);
  /** Returns the times at which the reports of both members begin and end. */
  function changesUntil(endMs: number): number[] {
    const changes: number[] = [];
    for (; nowMs <= endMs; nowMs += STALL_TICK_MS) {
      follower.tick();
      leader.tick();
      expect(follower.reasons().length).toBe(leader.warnings().length);
      if (leader.warnings().length !== changes.length % 2) changes.push(nowMs);
    }
    return changes;
  }
  return { context, follower, leader, deliver, changesUntil };
}

const halfSpeed: Progress = (ms) => ({ matchIndex: ms / 2 });

test.each<[string, number[], Progress]>([
  ['stays 1.5 s behind', [], (ms) => ({ matchIndex: ms - 1_500 })],
  ['receives half of the writes', [6_750], halfSpeed],
  ['then catches up', [6_750, 12_000], (ms) => ({ matchIndex: ms < 8_000 ? ms / 2 : ms - (ms < 12_000 ? 1_000 : 0) })],
  ['then fails', [6_750, 18_000], (ms) => ({ matchIndex: ms / 2, silentMs: Math.max(0, ms - 8_000) })],
  ['is down', [], (ms) => ({ matchIndex: 0, silentMs: ms })],
  ['returns and catches up in 2 s', [], (ms) => ({ matchIndex: ms < 9_000 ? 0 : ms, silentMs: ms < 7_000 ? ms : 0 })],
])('the report of a follower that %s changes at %j ms', (_, changes, progress) => {
  expect(pair(progress).changesUntil(20_000)).toEqual(changes);
});

test('a report counts for 10 s, and only from the current leader', () => {
  const { context, follower, leader, deliver, changesUntil } = pair(halfSpeed);
  changesUntil(10_000);
  expect(leader.warnings()[0]!.detail).toContain('n2 is at least 5 s behind');
  deliver('n3', Uint8Array.of(1, 1, 0));
  deliver('n1', Uint8Array.of(1, 99));
  context.leader = 'n3';
  expect(follower.reasons()).toEqual([]);
  context.leader = 'n1';
  let ms = 0;
  for (; follower.reasons().length > 0; ms += STALL_TICK_MS) follower.tick();
  expect(ms).toBe(10_000);
});

test('a report of format version 1 is understood', () => {
  const { follower, deliver } = pair(halfSpeed);
  deliver('n1', Uint8Array.of(1, 1, 0xb8, 0x17));
  expect(follower.reasons()).toEqual([{ code: 'lagging', detail: expect.stringContaining('at least 3 s behind') }]);
});
