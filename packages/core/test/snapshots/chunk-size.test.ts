/** The size of snapshot chunks, on links that a function of the chunk's size describes. */
import { expect, test } from 'vitest';
import * as chunks from '../../src/snapshots/index.ts';

const OPTIONS = { chunkBytes: 256, maxChunkBytes: 4_096, retryMs: 600 };

/** Returns the sizes of the first chunks. `tookMs` returns null for a chunk that is lost. */
function sizes(count: number, tookMs: (bytes: number, i: number) => number | null, options = {}, bytes = 1e6) {
  const settings = { ...OPTIONS, ...options };
  const point = { index: 9, term: 1, name: 's', bytes } as chunks.SnapshotHead;
  const sender: chunks.Sender = { chunkReads: [] };
  const peer: chunks.PeerProgress = { sending: null, matchIndex: 0 };
  const out: { offset: number; maxBytes: number }[] = [];
  let now = 0;
  chunks.startSending(sender, peer, point, settings, now, out);

  while (out.length < count) {
    const { offset, maxBytes } = out.at(-1)!;
    chunks.chunkRead(
      sender,
      [['n2', peer]],
      { name: 's', offset, bytes: new Uint8Array(maxBytes), isLast: false },
      now,
    );
    const ms = tookMs(maxBytes, out.length - 1);
    now += ms ?? settings.retryMs;
    if (ms === null) {
      chunks.retrySending(sender, peer, point, settings, now, out);
    } else {
      chunks.continueSending(sender, peer, { ...point, offset: offset + maxBytes }, settings, now, out);
    }
  }
  return out.map(({ maxBytes }) => maxBytes);
}

const inTurn =
  (...times: (number | null)[]) =>
  (_bytes: number, i: number) =>
    times[i] as number | null;

test('after a probe, chunks double up to maxChunkBytes while the round trip decides their duration', () => {
  expect(sizes(8, () => 70)).toEqual([8, 256, 512, 1_024, 2_048, 4_096, 4_096, 4_096]);
});

test('chunks do not grow on a narrow link', () => {
  expect(sizes(5, (bytes) => 20 + bytes / 2)).toEqual([8, 256, 256, 256, 256]);
});

test('the size holds between 1.5 and 2 round trips, and halves above that', () => {
  const times = inTurn(100, 149, 149, 150, 200, 201, 201, 201);
  expect(sizes(9, times)).toEqual([8, 256, 512, 1_024, 1_024, 1_024, 512, 256, 256]);
});

test('a delayed probe lets no slow chunk grow, and a faster chunk corrects it', () => {
  expect(sizes(6, inTurn(500, 300, 100, 150, 150))).toEqual([8, 256, 256, 512, 512, 512]);
});

test('after a grown chunk is lost, the transfer stays below its size', () => {
  const limited = (bytes: number) => (bytes >= 2_048 ? null : 70);
  expect(sizes(10, limited)).toEqual([8, 256, 512, 1_024, 2_048, 256, 256, 512, 1_024, 1_024]);
});

test('the loss of the probe or of an ordinary chunk sets no limit, and its copy is not timed', () => {
  expect(sizes(8, inTurn(null, 1, 70, null, 1, 70, 70))).toEqual([8, 8, 8, 256, 256, 256, 512, 1_024]);
});

test('chunks have a fixed size without a larger maxChunkBytes, and in a snapshot of less than 8 chunks', () => {
  for (const maxChunkBytes of [undefined, 256]) expect(sizes(3, () => 70, { maxChunkBytes })).toEqual([256, 256, 256]);
  expect(sizes(3, () => 70, {}, 2_047)).toEqual([256, 256, 256]);
  expect(sizes(3, () => 70, {}, 2_048)).toEqual([8, 256, 512]);
});
