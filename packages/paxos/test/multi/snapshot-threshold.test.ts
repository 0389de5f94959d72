import { expect, test } from 'vitest';
import { Harness } from './harness.ts';

test.each([
  [100, 1_000],
  [50, 500],
  [0, 100],
])('after a snapshot of 1,000 bytes, snapshotAfterPercent %i waits for %i bytes of log', (percent, thresholdBytes) => {
  const harness = new Harness(undefined, { snapshotAfterBytes: 100, snapshotAfterPercent: percent });
  harness.elect('n1', ['n2', 'n3']);
  harness.slow.add('n1');
  const state = harness.state('n1');
  const writeUntilSnapshot = (): void => {
    while (state.taking === null) {
      harness.propose('n1', 'abcdefgh'); // 40 bytes with the overhead of an entry.
      harness.settle();
    }
  };
  writeUntilSnapshot();
  const { name, index } = state.taking!;
  harness.step('n1', {
    type: 'snapshotted',
    name,
    index,
    info: { name, bytes: 1_000, checksum: '0'.repeat(16), damaged: false },
  });
  writeUntilSnapshot();
  expect(state.taking!.index - index).toBe(Math.floor(thresholdBytes / 40) + 1);
});
