import { expect, test } from 'vitest';
import { recordTransfer } from '../demos/shards/recording.ts';
import { captionOf, FIRST_FRAME, rowsOf, type Stop, TIMEOUT_MS } from '../demos/shards/story.ts';

/** Records a transfer, and checks what must hold wherever its caller stops. */
async function record(stop: Stop) {
  const frames = await recordTransfer(stop);
  expect(frames[0]).toEqual(FIRST_FRAME);
  expect(frames[1]).toMatchObject({ isLocked: true, decision: 'none', deadlineMs: TIMEOUT_MS });
  expect(frames.filter(({ ada, isLocked }) => isLocked && ada !== null)).toEqual([]);
  expect(frames.filter(({ ada, bob }) => bob === null || (ada !== null && ada + bob !== 100))).toEqual([]);
  const last = frames.at(-1)!;
  return { frames, last, labels: rowsOf(last).map(({ label }) => label) };
}

test('if the caller stops before the commit, the lock stays until the deadline and no money moves', {
  tags: 'extended',
}, async () => {
  const { frames, last, labels } = await record('before commit');
  expect(frames.findLast(({ isLocked }) => isLocked)!.nowMs).toBeGreaterThanOrEqual(TIMEOUT_MS);
  expect(last).toMatchObject({ ada: 100, bob: 0, isLocked: false, decision: 'none' });
  expect(labels).toEqual(['lock', 'stopped', 'deadline', 'outcome?', 'aborted']);
  expect(captionOf(last)).toContain('No money has moved.');
});

test('if the caller stops after the commit, recovery completes the transfer before the deadline', async () => {
  const { frames, last, labels } = await record('after commit');
  expect(frames.find(({ steps }) => steps.includes('stopped'))).toMatchObject({ ada: null, bob: 30, isLocked: true });
  expect(last).toMatchObject({ ada: 70, bob: 30, isLocked: false, decision: 'commit' });
  expect(last.nowMs).toBeLessThan(1_500);
  expect(labels).toEqual(['lock', 'commit', 'stopped', 'outcome?', 'committed: ada = 70']);
});

test('if the caller does not stop, it unlocks before recovery would start', async () => {
  const { last, labels } = await record('never');
  expect(last).toMatchObject({ ada: 70, bob: 30, isLocked: false });
  expect(last.nowMs).toBeLessThan(500);
  expect(labels).toEqual(['lock', 'commit', 'finish']);
});
