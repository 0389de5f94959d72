/** Checksums from format level 6, which cover a state's content and ignore the sharing of acyclic objects. */
import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { StateSerializer } from '../../src/replicated/state-serializer.ts';
import { ContentHasher } from '../../src/values/cbor/content-hasher.ts';
import { ObjectMap } from '../../src/values/cbor/object-map.ts';
import { fullFormat } from '../../src/values/value-format.ts';
import { copyValue, encodeValue } from '../../src/values/values.ts';

const format = fullFormat([]);
const checksumOf = async (state: unknown) => (await new StateSerializer({ state, format }).checksums(6))[0]!;
const sha256 = (...parts: Uint8Array[]) => createHash('sha256').update(Buffer.concat(parts)).digest('hex');
const digestItem = (...parts: Uint8Array[]) =>
  Buffer.concat([Uint8Array.fromHex('c67840'), Buffer.from(sha256(...parts))]);
const encoded = (value: unknown) => encodeValue(value, 'state');
const nested = (depth: number, inner: unknown) => Array.from({ length: depth }).reduce((child) => [child], inner);

/** Counts the pauses of a traversal that pauses as often as it can. */
function pausesOf(value: unknown, steps = 1): number {
  const hasher = new ContentHasher({ value, name: 'state', isState: true, format });
  let pauses = 0;
  while (!hasher.advance(steps)) if (++pauses > 100_000) throw new Error('The traversal does not end.');
  return pauses;
}

test.each([
  ['an array', (size: number) => Array(size).fill(0)],
  ['bytes', (size: number) => new Uint8Array(size)],
  ['a map', (size: number) => new Map([[new Date(0), new Set(['x'.repeat(size)])]])],
])('the sharing of %s does not count, at any size or depth, or inside a cycle', async (_, make) => {
  for (const size of [0, 30, 31, 1_000, 40_000]) {
    const stateOf = (next: () => unknown) => {
      const state = [next(), nested(20, [next(), next()]), next()];
      state.push(state, next());
      return state;
    };
    const constant = make(size);
    const checksum = await checksumOf(stateOf(() => constant));
    expect(await checksumOf(stateOf(() => make(size)))).toBe(checksum);
    expect(await checksumOf(stateOf(() => make(size + 1)))).not.toBe(checksum);
  }
});

test('in any graph, a restore keeps the checksum, and any changed reference changes it', async () => {
  const node = fc.record({ padding: fc.constantFrom(0, 300, 1_000), links: fc.array(fc.nat(7), { maxLength: 2 }) });
  const graphs = fc.array(node, { minLength: 8, maxLength: 8 });
  await fc.assert(
    fc.property(graphs, fc.nat(7), fc.nat(20), async (graph, changed, depth) => {
      const nodes = graph.map(({ padding }, id): unknown[] => [id, 'x'.repeat(padding)]);
      for (const [id, { links }] of graph.entries()) nodes[id]!.push(...links.map((to) => nodes[to]));
      const state = nested(depth, nodes);
      expect(await checksumOf(copyValue(state, 'state'))).toBe(await checksumOf(state));
      const checksums = new Set<string>();
      for (const target of nodes) {
        nodes[changed]![1] = target;
        checksums.add(await checksumOf(state));
      }
      expect(checksums.size).toBe(nodes.length);
    }),
    { numRuns: 40 },
  );
});

test('the work is linear in the distinct objects', () => {
  const doubled = (leaf: unknown) => Array.from({ length: 100 }).reduce((child) => [child, child], leaf);
  const cycle: unknown[] = [];
  cycle.push(cycle);
  expect(pausesOf(doubled(0))).toBeLessThan(2_000);
  expect(pausesOf(doubled(cycle))).toBeLessThan(2_000);
  expect(pausesOf(Array(100).fill(Array(1_000).fill(0)))).toBeLessThan(2_000);
});

test('a deep state also pauses while its objects are completed', () => {
  expect(pausesOf(nested(10_000, 0), 100)).toBeGreaterThan(190);
});

test.each([
  ['a byte array', (extra: number) => new Uint8Array(8_189 + extra)],
  ['an array with a text', (extra: number) => ['x'.repeat(740 + extra)]],
  ['an array of numbers', (extra: number) => Array(30 + extra).fill(0)],
])('%s is replaced by its digest above a fixed size', async (_, make) => {
  expect(sha256(encoded(make(0)))).toContain(await checksumOf(make(0)));
  expect(sha256(Uint8Array.fromHex('81'), digestItem(encoded(make(1))))).toContain(await checksumOf([make(1)]));
});

test('a container is hashed in blocks of more than 32 KiB', async () => {
  const text = 'x'.repeat(2 ** 15 - 4);
  const block = digestItem(Uint8Array.fromHex('83'), encoded(text), Uint8Array.fromHex('01'));
  expect(sha256(Uint8Array.fromHex('81'), digestItem(block, Uint8Array.fromHex('02')))).toContain(
    await checksumOf([[text, 1, 2]]),
  );
});

test.each([0, 14, 15, 16])('a cycle below %i levels refers to a depth, and later to a number', async (depth) => {
  const cycle: unknown[] = [];
  cycle.push([cycle]);
  const bytes = [Uint8Array.fromHex(`${'81'.repeat(depth)}828181c7`), encoded(depth + 1), Uint8Array.fromHex('c801')];
  expect(sha256(...bytes)).toContain(await checksumOf(nested(depth, [cycle, cycle])));
});

test.each([() => 1, new (class Point {})(), Array(1)])('an unsupported value has no checksum (%#)', async (a) => {
  const serializer = new StateSerializer({ state: { a }, format });
  expect(await serializer.checksums(6)).toEqual([]);
  expect(serializer.error).toMatch(/^state\.a.* cannot be serialized/);
});

test('an object map keeps and replaces entries beyond the size of one Map', () => {
  const map = new ObjectMap<number>();
  const keys = Array.from({ length: 2 ** 18 + 1 }, () => ({}));
  for (const [i, key] of keys.entries()) map.set(key, i);
  map.set(keys[1]!, null);
  expect([keys[0]!, keys[1]!, keys.at(-1)!, {}].map((key) => map.get(key))).toEqual([0, null, 2 ** 18, null]);
});
