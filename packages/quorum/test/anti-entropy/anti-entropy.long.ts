/** Measures the anti-entropy traffic between two replicas that differ in a few keys. */
import { expect, test } from 'vitest';
import { encodeRecords } from '../../src/codec/records.ts';
import { Harness } from '../harness.ts';

const KEYS = 100_000;
const CHANGED = 100;

test(`repairing ${CHANGED} of ${KEYS} keys transfers less than 2 % of the data`, { timeout: 600_000 }, () => {
  const harness = new Harness({ nodes: [{ id: 'n1' }, { id: 'n2' }], n: 2 });
  const value = new Uint8Array(256).fill(7);
  const recordOf = (i, count) => {
    const seen = [{ by: '1.1.0@n1', count }];
    const record = { type: 'versions', seen, siblings: [{ ...seen[0], value }] };
    return { type: 'keep', home: null, key: `key ${i}`.padEnd(24, '.'), record };
  };
  let total = 0;
  for (const id of ['n1', 'n2']) {
    const disk = harness.stop(id);
    disk.open();
    for (let i = 0; i < KEYS; i += 1_000) {
      const isNewer = (at) => id === 'n1' && at % (KEYS / CHANGED) === 0;
      const records = encodeRecords(Array.from({ length: 1_000 }, (_, j) => recordOf(i + j, isNewer(i + j) ? 2 : 1)));
      disk.append(records);
      disk.flush();
      disk.flushed();
      if (id === 'n1') total += records.reduce((sum, { length }) => sum + length, 0);
    }
    disk.crash();
    harness.start(id, disk);
  }
  let sent = 0;
  const { encodeMessage } = harness.protocol;
  harness.protocol = {
    ...harness.protocol,
    encodeMessage(message) {
      const bytes = encodeMessage(message);
      sent += bytes.length;
      return bytes;
    },
  };
  const newer = () =>
    [...harness.state('n2').tables.get('n2').values()].filter(({ seen }) => seen[0].count === 2).length;
  expect(newer()).toBe(0);
  while (newer() < CHANGED) harness.pass(5_000);
  console.log(`${sent} of ${total} bytes, ${((100 * sent) / total).toFixed(2)} %`);
  expect(sent / total).toBeLessThan(0.02);
});
