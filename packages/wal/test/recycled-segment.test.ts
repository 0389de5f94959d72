import { expect, onTestFinished, test, vi } from 'vitest';
import { DATA, RecordReader, writeData, writeMark } from '../src/format/record.ts';
import { encodeSegmentHeader, RECORDS_OFFSET, segmentSeed } from '../src/format/segment.ts';
import { walkLog } from '../src/format/walk.ts';

test('old payloads that resemble headers cost no checksums, and hide no record after them', async () => {
  const [logId, segmentBytes] = [new Uint8Array(16), 1 << 16];
  const bytes = new Uint8Array(segmentBytes);
  const view = new DataView(bytes.buffer);
  const seed = segmentSeed(logId, 1);
  bytes.set(encodeSegmentHeader({ logId, segmentBytes, number: 1 }));
  let at = writeMark(bytes, view, RECORDS_OFFSET, { boot: 1, position: 1 }, { frontier: 0, start: 1 }, seed);
  for (; at < segmentBytes / 2; at += 8) bytes.set([0, 0x70, 0, 0, 9, 9, 9, DATA], at);
  writeData(bytes, view, at, { boot: 1, position: 1_000 }, new Uint8Array(8), seed);
  const read = vi.spyOn(RecordReader.prototype, 'read');
  onTestFinished(() => read.mockRestore());
  const segments = [{ name: '1.wal', number: 1 }];
  const source = { logId, segmentBytes, segments, read: async () => ({ bytes, unreadableFrom: null }) };
  expect(await walkLog(source, () => undefined)).toMatchObject({ nextPosition: 1, highestPosition: 1_000, torn: true });
  expect(read.mock.calls.length).toBeLessThan(10);
});
