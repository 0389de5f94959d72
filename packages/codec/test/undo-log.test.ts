/** The digest of an undo log. Rollbacks are tested with the real sketches, in `tests/service`. */
import { expect, test } from 'vitest';
import { UndoLog } from '../src/undo-log.ts';

const newLog = (): UndoLog => new UndoLog({ toBytes: () => Uint8Array.of(7) }, null, () => undefined);

function shownBy(write: (log: UndoLog) => void): string {
  const log = newLog();
  write(log);
  return String(log.changes());
}

test('calls that differ in a key, a count, a name or an argument show different changes', () => {
  const writes: ((log: UndoLog) => void)[] = [
    () => undefined,
    (log) => log.noteKey(1, 2),
    (log) => log.noteKey(1, 3),
    (log) => log.noteKey(3, 2),
    (log) => log.noteKey(1, 2, 2),
    (log) => log.noteKey(1, 2, -1),
    (log) => log.noteCall('clear'),
    (log) => log.noteCall('decay'),
    (log) => log.noteCall('decay', 0.5),
    (log) => log.noteCall('decay', 0.5 + Number.EPSILON),
    (log) => log.noteMerge(),
  ];
  expect(new Set(writes.map(shownBy)).size).toBe(writes.length);
});

test('a batch shows the same changes as its keys one by one', () => {
  const oneByOne = shownBy((log) => {
    log.noteKey(1, -2);
    log.noteKey(3, 4);
  });
  expect(shownBy((log) => log.noteKeys(Uint32Array.of(1, -2, 3, 4, 5, 6), 2))).toBe(oneByOne);
});

test('the bytes are shown if an array is handed out after a call has copied it', () => {
  const log = newLog();
  log.noteCall('clear');
  log.handOut(log.copyArray(new Uint8Array(2)))[0] = 1;
  expect(log.changes()).toContainEqual(Uint8Array.of(7));
});

test('an argument of −0 shows the same change as 0', () => {
  expect(shownBy((log) => log.noteCall('pane', -0))).toBe(shownBy((log) => log.noteCall('pane', 0)));
});

test('a part is copied only for many writes, and a large part only for more', () => {
  const log = newLog();
  expect([log.shouldCopy(8, 64), log.shouldCopy(8, 10_000), log.shouldCopy(1e6, 10_000)]).toEqual([false, true, false]);
});
