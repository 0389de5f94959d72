import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { mergeVersions, withWrite } from '../../src/records/version-vector.ts';

const bytes = (...values) => Uint8Array.from(values);

test('a write replaces the siblings in its context and keeps all others', () => {
  const a = withWrite(null, { by: 'x', context: [], value: bytes(1) });
  const ab = withWrite(a, { by: 'x', context: [], value: bytes(2) });
  expect(ab.siblings.map(({ value }) => value[0])).toEqual([1, 2]);
  const onlyA = withWrite(ab, { by: 'x', context: a.seen, value: bytes(3) });
  expect(onlyA.siblings.map(({ value }) => value[0])).toEqual([2, 3]);
  expect(withWrite(ab, { by: 'y', context: ab.seen, value: bytes(4) }).siblings).toHaveLength(1);
});

/** Random writes, some with the context of a read from any replica, and random merges. */
const steps = fc.array(
  fc.record({ at: fc.nat(2), from: fc.nat(2), kind: fc.constantFrom('write', 'blind', 'merge') }),
  { maxLength: 30 },
);

function play(all) {
  const replicas = [null, null, null];
  const written = [];
  for (const [i, { at, from, kind }] of all.entries()) {
    if (kind === 'merge') {
      if (replicas[at] !== null && replicas[from] !== null) replicas[at] = mergeVersions(replicas[at], replicas[from]);
      continue;
    }
    const read = kind === 'write' ? replicas[from] : null;
    written.push({ value: i, over: read?.siblings.map(({ value }) => value[0]) ?? [] });
    replicas[at] = withWrite(replicas[at], { by: `r${at}`, context: read?.seen ?? [], value: bytes(i) });
  }
  return { replicas: replicas.filter((each) => each !== null), written };
}

test('merging is order-independent and idempotent', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const { replicas } = play(all);
      for (const a of replicas) {
        expect(mergeVersions(a, a)).toBe(a);
        for (const b of replicas) {
          const merged = mergeVersions(a, b);
          expect(mergeVersions(b, a)).toEqual(merged);
          expect(mergeVersions(merged, a)).toBe(merged);
          for (const c of replicas) expect(mergeVersions(merged, c)).toEqual(mergeVersions(a, mergeVersions(b, c)));
        }
      }
    }),
    { seed: 1, numRuns: 100 },
  );
});

test('exactly the writes that were not replaced survive', async () => {
  await fc.assert(
    fc.property(steps, (all) => {
      const { replicas, written } = play(all);
      if (replicas.length === 0) return;
      const replaced = new Set(written.flatMap(({ over }) => over));
      const left = replicas.reduce(mergeVersions).siblings.map(({ value }) => value[0]);
      const expected = written.map(({ value }) => value).filter((value) => !replaced.has(value));
      expect(left.sort((a, b) => a - b)).toEqual(expected);
    }),
    { seed: 2, numRuns: 300 },
  );
});
