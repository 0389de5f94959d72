/** What the savepoints of our sketches show is part of stored digests, so it must not change within a digest version. */
import { seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { CommandRunner } from '../../../packages/core/src/replicated/command-runner.ts';
import { handlersOf } from '../../../packages/core/src/replicated/definition.ts';
import { DIGEST_VERSION, NO_WRITES, withValue } from '../../../packages/core/src/replicated/digest.ts';
import { KINDS, type Kind } from './sketches.ts';

const FACTS = { index: 7, now: 1_700_000_000_000, clusterId: 'test' };

/** If a sketch shows the same calls differently, raise `DIGEST_VERSION`. Otherwise, edit a row only with its calls in `sketches.ts`. */
const FROZEN: Record<number, Record<string, number>> = {
  1: {
    BloomFilter: 1326037281,
    CountingBloomFilter: -2069524793,
    RotatingBloomFilter: -1805575523,
    ScalableBloomFilter: -58236705,
    BinaryFuseFilter: -808461329,
    GuavaBloomFilter: 886913214,
    CountMinSketch: -928680987,
    ConservativeCountMin: -492845939,
    WindowedCountMin: 946257757,
    DyadicCountMin: 680121821,
    SpaceSaving: 285104484,
    CountMinTopK: 798248031,
    HyperLogLog: -683685677,
    UltraLogLog: 1207236248,
    RedisHyperLogLog: -1419770855,
    PostgresHyperLogLog: -1727639464,
  },
};

/** Runs each of a sketch's writes in its own command, twice, and combines the digests. */
function digestOf({ type, create, writes }: Kind): number {
  const random = seededRandom(1);
  const runner = new CommandRunner(
    handlersOf({ types: { sketch: type }, state: {}, commands: { unused() {} } }),
    2 ** 24,
  );
  runner.state = { sketch: create(0, random) };
  runner.useLevel(8);
  const other = create(0, random);
  writes[0]?.(other, random, other);

  return [...writes, ...writes].reduce((digest, write) => {
    runner.execute('write', FACTS, (state) => void write((state as { sketch: object }).sketch, random, other));
    return withValue(digest, runner.lastDigest);
  }, NO_WRITES);
}

test.each(KINDS.map((kind) => [kind.type.name, kind] as const))('the digests of %s are frozen', (name, kind) => {
  expect(digestOf(kind), name).toBe(FROZEN[DIGEST_VERSION]?.[name]);
});
