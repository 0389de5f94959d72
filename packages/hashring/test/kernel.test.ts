/** Where WebAssembly is forbidden, the JavaScript loops must build the same tables as the kernel. */
import * as fc from 'fast-check';
import { beforeAll, expect, test, vi } from 'vitest';
import { Ring } from '../src/index.ts';
import type { Ties } from '../src/ring/dialect.ts';
import { sortInKernel } from '../src/ring/kernel.ts';
import * as points from '../src/ring/points.ts';
import { holds } from './properties.ts';

const NODES = ['a', 'b', 'größe'];
let fallback: typeof points;
let withoutWasm: { owners: string; attempts: number };

/** Looks up keys in a ring, and after a change. */
const ownersIn = (ring: Pick<Ring, 'owner'>): string =>
  Array.from({ length: 500 }, (_, i) => ring.owner(`clé:${i}`)).join();
const ownersOf = (ring: Ring): string => ownersIn(ring) + ownersIn(ring.with('c'));

// These copies of the modules remember that compilation has failed.
beforeAll(async () => {
  let attempts = 0;
  function Module(): never {
    attempts++;
    throw new EvalError('refused by the Content Security Policy');
  }
  vi.resetModules();
  const lean = await import('../src/ring/lean.ts');
  fallback = await import('../src/ring/points.ts');

  vi.stubGlobal('WebAssembly', { Module });
  try {
    const owners = ownersOf(lean.Ring.of(NODES));
    withoutWasm = { owners, attempts };
  } finally {
    vi.unstubAllGlobals();
    vi.resetModules();
  }
});

function expectEqualTables(nodes: readonly Uint32Array[], ties: Ties): void {
  const owners = nodes.map((_, i) => i);
  const [ours, theirs] = [points, fallback].map(({ runOf, tableOf }) => {
    const table = tableOf(runOf(nodes, owners, false, ties), nodes.length);
    return [table.positions.join(), table.owners.join(), table.start.join()];
  });
  expect(ours).toEqual(theirs);
}

const hashes = (count: number, first = 0): Uint32Array =>
  Uint32Array.from({ length: count }, (_, i) => Math.imul(first + i, 0x9e3779b1));

test('without WebAssembly, a lean ring has the same owners, and each of its two modules is tried once', () => {
  expect(withoutWasm).toEqual({ owners: ownersOf(Ring.of(NODES)), attempts: 2 });
});

test.each([
  ['evenly spread', 0xffff_ffff],
  ['often tied', 0xff00_0000],
  ['crowded', 0xff],
])('points that are %s give the same table with and without WebAssembly', async (_, mask) => {
  const anyNode = fc
    .tuple(fc.integer({ min: 1, max: 100 }), fc.nat(1000))
    .map(([count, first]) => hashes(count, first).map((position) => position & mask));
  await holds(
    fc.property(fc.array(anyNode, { minLength: 1 }), fc.constantFrom<Ties>('id', 'first', 'last'), expectEqualTables),
    200,
  );
});

test.each([65_536, 65_537])('%i points, at the limit of the kernel, give the same table', (count) => {
  expectEqualTables([hashes(1000), hashes(count - 1000, 500)], 'last');
});

test('the kernel sorts spread points, and declines crowded points and too many points', () => {
  const sorts = (positions: Uint32Array) => sortInKernel(positions, new Uint32Array(positions.length), false) !== null;
  const crowded = hashes(1000).map((position) => position & 0xff);
  expect([hashes(65_536), crowded, hashes(65_537)].map(sorts)).toEqual([true, false, false]);
});
