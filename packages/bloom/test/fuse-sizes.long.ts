/** A fuse filter's table is fullest just before it grows, so construction is most likely to fail there. */
import { expect, test } from 'vitest';
import { segmentsFor } from '../src/binary-fuse/peeling.ts';
import { BinaryFuseFilter } from '../src/index.ts';

const MAX_KEYS = 1_000_000;
const MAX_LOOKUPS = 5_000;
const seed = Number(process.env['DSYS_SEED'] ?? 1);

/** Yields each number of keys whose table differs from that for one key less. */
function* boundaries(): Generator<number> {
  for (let count = 1; count <= MAX_KEYS; count++) {
    const [before, after] = [segmentsFor(count - 1), segmentsFor(count)];
    if (before.segmentLength !== after.segmentLength || before.segmentCount !== after.segmentCount) yield count;
  }
}

const integers = BigUint64Array.from({ length: 2 * MAX_KEYS }, (_, i) => (BigInt(seed) << 32n) + BigInt(i));

test.each([...boundaries()])(`filters of %i keys, and of one less, can be built: DSYS_SEED=${seed}`, (boundary) => {
  for (const count of [boundary - 1, boundary]) {
    const keys = integers.subarray(count, 2 * count);
    // `ofHashes` mixes its input too, and saves the sorting that takes much of the time of `build`.
    const filter = BinaryFuseFilter.fromBytes(BinaryFuseFilter.ofHashes(keys).toBytes());
    let missing = 0;
    for (let i = 0; i < count; i += Math.ceil(count / MAX_LOOKUPS)) if (!filter.hasHash(keys[i])) missing++;
    expect([filter.keyCount, missing]).toEqual([count, 0]);
  }
});
