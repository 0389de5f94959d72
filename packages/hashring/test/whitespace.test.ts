/** Whitespace around an ID or zone, as after splitting a list at its commas. */
import { afterEach, beforeEach, expect, test, vi } from 'vitest';

let hashring: Record<string, unknown>;
let warnings: string[];

// A warning is printed once per process, so each test loads its own copy of the modules.
beforeEach(async () => {
  vi.resetModules();
  hashring = {
    ...(await import('../src/index.js')),
    ...(await import('../src/compat/index.js')),
    ...(await import('../src/pool/index.js')),
    Lean: (await import('../src/ring/lean.js')).Ring,
  };
  warnings = [];
  vi.spyOn(console, 'warn').mockImplementation((message) => warnings.push(message));
});
afterEach(() => vi.restoreAllMocks());

const WARNING = expect.stringMatching(/whitespace.*Trimming moves keys/);
const PLACEMENTS = ['Ring', 'Lean', 'Rendezvous', 'Jump', 'JumpBack', 'KafkaPartitions'];

test.each([
  ...PLACEMENTS.map((name) => [name, (ids) => hashring[name].of(ids)]),
  ...['Maglev', 'EnvoyMaglev'].map((name) => [name, (ids) => hashring[name].of(ids, { tableSize: 101 })]),
  ['RedisCluster', (ids) => hashring.RedisCluster.of(ids.map((id, i) => ({ id, slots: [hashring.evenSlots(3)[i]] })))],
  ['Ring.with', (ids) => hashring.Ring.of(['first']).with(ids[1])],
  ['NpmHashring', (ids) => new hashring.NpmHashring(ids)],
  ['NpmHashring with hosts', (ids) => new hashring.NpmHashring(ids.map((host) => ({ host, port: 80 })))],
  ['nodesOf', (ids) => hashring.nodesOf(ids.map((host) => ({ host, port: 80 })))],
  ['openPool', (nodes) => hashring.openPool({ nodes, open: (id) => id }).close()],
])('%s warns once about whitespace around IDs, and shows no ID', async (_, place) => {
  await place(['a', 'cache b', 'c']);
  expect(warnings).toEqual([]);

  await place(['a', ' redis://b/secret', 'c\r']);
  expect(warnings).toEqual([WARNING]);
  expect(warnings[0]).not.toContain('secret');
});

test('whitespace around a zone causes the warning', () => {
  hashring.Ring.of([{ id: 'a', zone: 'east ' }]);
  expect(warnings).toEqual([WARNING]);
});

test('IDs and zones are not trimmed, because that would move keys', () => {
  expect(hashring.Ring.of([{ id: ' a', zone: ' east' }]).members).toEqual([{ id: ' a', weight: 1, zone: ' east' }]);
});
