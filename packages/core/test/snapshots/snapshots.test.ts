import { createHash } from 'node:crypto';
import { describe, expect, test, vi } from 'vitest';
import { removeOutdated, type SnapshotState, sha256, snapshotTaken, takeSnapshot } from '../../src/snapshots/index.ts';
import { RETRY_MS, SnapshotTransfer } from './transfer.ts';

const BYTES = Uint8Array.from({ length: 1_000 }, (_, i) => i * 7);
const isChunk = (message: object): message is { readonly offset: number; readonly bytes: Uint8Array } =>
  'bytes' in message;

/** Sends these bytes instead of the sender's. */
const insteadOf =
  (bytes: Uint8Array): SnapshotTransfer['harm'] =>
  (message) =>
    isChunk(message)
      ? { ...message, bytes: bytes.subarray(message.offset, message.offset + message.bytes.length) }
      : message;

/**
 * Returns different bytes with the same length and XXH64, whose first eight bytes are `word`. XXH64 feeds 32 bytes per
 * round into four accumulators. The first one has seen only bytes 0 to 7 when it reaches bytes 32 to 39, so those can
 * cancel any difference.
 */
function forge(bytes: Uint8Array, word: bigint): Uint8Array {
  const [p1, p2] = [0x9e3779b185ebca87n, 0xc2b2ae3d27d4eb4fn];
  const u64 = (value: bigint): bigint => BigInt.asUintN(64, value);
  const first = (input: bigint): bigint => {
    const sum = u64(p1 + p2 + input * p2);
    return u64(((sum << 31n) | (sum >> 33n)) * p1);
  };
  let inverse = p2;
  for (let i = 0; i < 6; i++) inverse = u64(inverse * (2n - p2 * inverse));
  const forged = bytes.slice();
  const view = new DataView(forged.buffer);
  const before = view.getBigUint64(0, true);
  view.setBigUint64(0, word, true);
  view.setBigUint64(32, u64(view.getBigUint64(32, true) + (first(before) - first(word)) * inverse), true);
  return forged;
}

describe('a snapshot transfer', () => {
  test('completes despite message loss, because unacknowledged chunks are resent', () => {
    const feeding = new SnapshotTransfer(BYTES);
    let count = 0;
    feeding.harm = (message) => (++count % 3 === 0 ? null : message);
    feeding.start();
    for (let i = 0; i < 20 && feeding.received === null; i++) feeding.wait(RETRY_MS);
    expect(feeding.bytesOf(feeding.received!)).toEqual(BYTES);
    expect(feeding.written).toBe(Math.ceil(BYTES.length / 64));
  });

  test('is rejected at the end and restarted if a byte is wrong (raft R38)', () => {
    const feeding = new SnapshotTransfer(BYTES);
    feeding.harm = insteadOf(BYTES.with(500, 1));
    feeding.start();
    expect(feeding.received).toBeNull();
    feeding.harm = (message) => message;
    for (let i = 0; i < 3; i++) feeding.wait(RETRY_MS);
    expect(feeding.bytesOf(feeding.received!)).toEqual(BYTES);
  });

  test('never writes more than the announced size', () => {
    const feeding = new SnapshotTransfer(BYTES);
    const snapshot = { ...feeding.sender.snapshot, bytes: 100 };
    for (let offset = 0; offset < 1_000; offset += 50)
      feeding.deliver({ term: 2, snapshot, offset, bytes: new Uint8Array(50), isLast: false });
    expect(feeding.written).toBe(2);
  });
});

describe('a snapshot from a Byzantine sender', () => {
  const forged = forge(BYTES, 999_999n);

  test('passes the XXH64 check with forged bytes, but not the SHA-256 check', () => {
    const trusting = new SnapshotTransfer(BYTES);
    trusting.harm = insteadOf(forged);
    trusting.start();
    expect(trusting.bytesOf(trusting.received!)).toEqual(forged);

    const feeding = new SnapshotTransfer(BYTES, sha256);
    feeding.seal();
    feeding.harm = insteadOf(forged);
    feeding.start();
    expect(feeding.written).toBeGreaterThan(10);
    expect(feeding.received).toBeNull();
    feeding.harm = (message) => message;
    for (let i = 0; i < 3; i++) feeding.wait(RETRY_MS);
    expect(feeding.bytesOf(feeding.received!)).toEqual(BYTES);
  });

  test('is not started without a digest', () => {
    const feeding = new SnapshotTransfer(BYTES, sha256);
    feeding.start();
    expect(feeding.written).toBe(0);
  });

  test('has the standard SHA-256 digest', () => {
    const feeding = new SnapshotTransfer(BYTES, sha256);
    feeding.seal();
    expect(feeding.sender.snapshot.digest).toBe(createHash('sha256').update(BYTES).digest('hex'));
  });

  test.each(['Node', 'a browser'])('has an immutable digest in %s', async (runtime) => {
    vi.resetModules();
    if (runtime !== 'Node') vi.stubGlobal('process', { ...process, getBuiltinModule: undefined });
    const { sha256: digest } = await import('../../src/snapshots/index.ts');
    vi.unstubAllGlobals();
    const [none, half] = [digest(), digest().update(BYTES.subarray(0, 300))];
    const whole = half.update(BYTES.subarray(300));
    const expected = [BYTES.subarray(0, 0), BYTES.subarray(0, 300), BYTES];
    expect([none, half, whole].map((each) => each.hex())).toEqual(
      expected.map((bytes) => createHash('sha256').update(bytes).digest('hex')),
    );
  });
});

test('a superseded snapshot is kept while a peer is receiving it (raft R37)', () => {
  const outputs: unknown[] = [];
  const keeper: SnapshotState = { snapshot: null, outdated: [], taking: null };
  const take = (name: string, index: number): string => {
    takeSnapshot(keeper, { name, index, term: 1 }, outputs);
    return snapshotTaken(keeper, { name, info: { name, bytes: 1, checksum: name, damaged: false } }, outputs);
  };
  expect([take('a', 5), take('b', 9), take('c', 7)]).toEqual(['taken', 'taken', 'overtaken']);
  expect(keeper).toMatchObject({ snapshot: { name: 'b' }, outdated: ['a'] });
  const feeding = new SnapshotTransfer(BYTES);
  feeding.peer.sending = {
    point: { ...feeding.sender.snapshot, name: 'a' },
    offset: 0,
    stage: 'sent',
    since: 0,
    movedAt: 0,
  };
  outputs.length = 0;
  removeOutdated(keeper, [feeding.peer], outputs);
  expect(outputs).toEqual([]);
  feeding.peer.sending = null;
  removeOutdated(keeper, [feeding.peer], outputs);
  expect(outputs).toEqual([{ type: 'removeSnapshot', name: 'a' }]);
});
