/** Calls that users of other ring packages try first, in JavaScript, where no compiler corrects them. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

const NODES = ['a', 'b', 'c'];

let hashring: Record<string, unknown>;
let warnings: string[];

// A warning is printed once per process, so each test loads its own copy of the modules.
beforeEach(async () => {
  vi.resetModules();
  hashring = {
    ...(await import('../src/index.js')),
    ...(await import('../src/compat/envoy-maglev.js')),
    Lean: (await import('../src/ring/lean.js')).Ring,
  };
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((message) => warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

test.each(['Ring', 'Lean', 'Rendezvous', 'Maglev', 'EnvoyMaglev'])(
  '%s.with warns once about a weight in its second argument, and ignores it',
  (name) => {
    const placement = hashring[name].of(NODES, ...(name.endsWith('Maglev') ? [{ tableSize: 101 }] : []));
    expect([placement.with({ id: 'd', weight: 2 }).members.at(-1).weight, warnings]).toEqual([2, []]);

    expect([2, 3].map((weight) => placement.with('d', weight).members.at(-1).weight)).toEqual([1, 1]);
    expect(warnings).toEqual([expect.stringContaining('with({ id, weight })')]);
  },
);

test('RingManager.add warns about a weight, but not about the arguments of forEach', () => {
  const manager = new hashring.RingManager(hashring.Ring.of(NODES));
  ['d', 'e'].forEach(manager.add, manager);
  expect(warnings).toEqual([]);

  expect(manager.add('f', 2).weightOf('f')).toBe(1);
  expect(warnings).toEqual([expect.stringContaining('add({ id, weight })')]);
});
