import { createHash } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { ManualClock } from '../../src/driver/time/manual-clock.ts';
import { TimeSlicer } from '../../src/driver/time/yield.ts';
import { StateSerializer } from '../../src/replicated/state-serializer.ts';
import { defaultCheckIntervalMs } from '../../src/service/divergence/checks/state-check.ts';
import { encodeValue } from '../../src/values/values.ts';
import * as oracle from '../values/cborg-values.ts';

const digestOf = (bytes: Uint8Array) => createHash('sha256').update(bytes).digest('hex').slice(0, 32);
const digestOfValue = (value: unknown) => digestOf(encodeValue(value, 'state'));
const checksumsOf = (state: unknown, level: number) => new StateSerializer({ state }).checksums(level);

/** Every reading of this clock ends a time slice. */
class SlowClock extends ManualClock {
  override now(): number {
    this.stall(10);
    return super.now();
  }

  override nextTurn(turn: () => void): () => void {
    const immediate = setImmediate(turn);
    return () => clearImmediate(immediate);
  }
}

/** Returns a serializer for a state of 3 MB, and counts its slices. */
function sliced() {
  const owner = { state: new Map(Array.from({ length: 3_000 }, (_, id) => [id, { id, note: 'x'.repeat(1_000) }])) };
  const count = { slices: 0 };
  const clock = new SlowClock();
  const serializer = new StateSerializer(owner, undefined, {
    clock,
    slicer: () => new TimeSlicer(clock, undefined),
    onProgress: () => count.slices++,
    isUnverified: () => false,
  });
  return { owner, serializer, count, digest: digestOfValue(owner.state) };
}

describe('a large state', () => {
  test('is hashed in slices', async () => {
    const { serializer, count, digest } = sliced();
    expect(await serializer.checksums(3)).toEqual([digest]);
    expect(count.slices).toBeGreaterThan(20);
  });

  test('is copied in slices, and must not change meanwhile', async () => {
    const { owner, serializer, count, digest } = sliced();
    const copying = serializer.copy(owner.state);
    await serializer.reading;
    expect(serializer.reading).toBeNull();
    owner.state.clear();
    expect(digestOfValue(await copying)).toBe(digest);
    expect(count.slices).toBeGreaterThan(20);
  });

  test('may change before the disk has taken its snapshot, and is restored in slices', async () => {
    const { owner, serializer, count, digest } = sliced();
    const stream = serializer.snapshot();
    const first: Uint8Array = (await stream.next()).value;
    expect(first.length).toBeLessThan(1_500_000);
    await serializer.reading;
    owner.state.clear();
    count.slices = 0;
    async function* chunks() {
      yield first;
      yield* stream;
    }
    expect(digestOfValue(await serializer.load(chunks()))).toBe(digest);
    expect(count.slices).toBeGreaterThan(20);
  });

  test('is no longer encoded once its snapshot is abandoned', async () => {
    const { serializer, count } = sliced();
    const stream = serializer.snapshot();
    await stream.next();
    const { slices } = count;
    await stream.return(undefined);
    expect([serializer.reading, count.slices]).toEqual([null, slices]);
  });
});

test.each([() => 1, Symbol('s')])('an unsupported value is neither valid, copied nor snapshotted (%#)', async (a) => {
  const serializer = new StateSerializer({ state: { a } });
  await expect(serializer.copy({ a })).rejects.toThrow('state.a cannot be serialized');
  await expect(serializer.copy({ a })).rejects.toThrow('state.a cannot be serialized');
  await expect(serializer.snapshot().next()).rejects.toThrow('state.a cannot be serialized');
  expect(serializer.reading).toBeNull();
});

describe('checksums', () => {
  test('below format level 3, they are those of earlier releases', async () => {
    const shared = { a: 1 };
    expect(await checksumsOf([shared, shared], 2)).toEqual([digestOf(oracle.encodeValue([shared, shared], 'state'))]);
  });

  test('below format level 3, they cover both signs of up to three NaNs', async () => {
    const bytes = Buffer.from('83fbfff8000000000000fb7ff8000000000000fbfff8000000000000', 'hex');
    expect(await checksumsOf(Array(3).fill(Number.NaN), 2)).toContain(digestOf(bytes));
    expect(await checksumsOf(Array(4).fill(Number.NaN), 2)).toEqual([]);
    expect(await checksumsOf(Array(4).fill(Number.NaN), 3)).toHaveLength(1);
  });

  test.each([
    ['an array', (size: number) => Array(size).fill(0)],
    ['bytes', (size: number) => new Uint8Array(size)],
    ['an object', (size: number) => ({ key: 'x'.repeat(size - 4) })],
  ])('at format level 3, they ignore the sharing of %s up to size 256', async (_, make) => {
    const [small, large] = [make(256), make(257)];
    expect(await checksumsOf([small, small], 3)).toEqual([digestOfValue([make(256), make(256)])]);
    expect(await checksumsOf([large, large], 3)).toEqual([digestOfValue([large, large])]);
  });

  test('at format level 3, the checksum of a constant, a NaN and a cycle is stable', async () => {
    const constant = [1];
    const state: unknown[] = [constant, constant, Number.NaN];
    state.push(state);
    expect(await checksumsOf(state, 3)).toEqual([
      digestOf(Buffer.from('d81c8481018101fb7ff8000000000000d81d00', 'hex')),
    ]);
  });
});

test.each([
  [0, 5_000],
  [1_000, 200_000],
  [1e6, 3_600_000],
])('a check of %i ms is repeated after %i ms', (costMs, intervalMs) => {
  expect(defaultCheckIntervalMs(costMs)).toBe(intervalMs);
});
