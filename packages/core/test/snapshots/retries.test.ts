/** The retransmission of large snapshot chunks. A heartbeat round starts every 100 ms, and its number is its time. */
import { expect, test } from 'vitest';
import * as chunks from '../../src/snapshots/index.ts';

const OPTIONS = { chunkBytes: 100_000, retryMs: 500 };
const POINT = { index: 9, term: 1, name: 's', bytes: 1_000_000 } as chunks.SnapshotHead;
const CHUNK = new Uint8Array(OPTIONS.chunkBytes);

function transfer() {
  const sender: chunks.Sender = { chunkReads: [] };
  const peer = { sending: null as chunks.Sending | null, matchIndex: 0, ackedRound: 0 };
  const sentAt: number[] = [];
  let now = 0;
  const completeReads = (): void => {
    for (const read of sender.chunkReads)
      if (chunks.chunkRead(sender, [['n2', peer]], { ...read, bytes: CHUNK, isLast: false }, now, now))
        sentAt.push(now);
  };
  chunks.startSending(sender, peer, POINT, OPTIONS, now, []);
  completeReads();
  return {
    /** Returns the times of the chunks since the last call. */
    runUntil(endMs: number, { acknowledgesRounds = true } = {}): number[] {
      while (now < endMs) {
        now += 100;
        if (acknowledgesRounds) peer.ackedRound = now;
        chunks.retrySending(sender, peer, POINT, OPTIONS, now, []);
        completeReads();
      }
      return sentAt.splice(0);
    },
    acknowledgeChunk(): void {
      chunks.continueSending(sender, peer, { ...POINT, offset: peer.sending!.offset + CHUNK.length }, OPTIONS, now, []);
      completeReads();
    },
  };
}

test('the timeout doubles on each retry, up to a limit that depends on the size of a chunk', () => {
  expect(transfer().runUntil(13_000)).toEqual([0, 500, 1_500, 3_500, 7_500, 12_000]);
});

test('the timeout follows the duration of the previous chunk', () => {
  const { runUntil, acknowledgeChunk } = transfer();
  runUntil(1_000);
  acknowledgeChunk();
  expect(runUntil(3_500)).toEqual([1_000, 3_500]);
  acknowledgeChunk();
  acknowledgeChunk();
  expect(runUntil(4_000)).toEqual([3_500, 3_500, 4_000]);
});

test('a chunk is resent only once the peer has acknowledged a later heartbeat', () => {
  const { runUntil } = transfer();
  expect(runUntil(5_000, { acknowledgesRounds: false })).toEqual([0]);
  expect(runUntil(5_100)).toEqual([5_100]);
});
