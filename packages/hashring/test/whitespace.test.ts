/** Whitespace around an ID or zone, as after splitting a list at its commas. */
import { expect, test } from 'vitest';
import * as compat from '../src/compat/index.ts';
import { Jump, JumpBack, Maglev, Rendezvous, Ring, RingManager } from '../src/index.ts';
import { openPool } from '../src/pool/index.ts';
import { Ring as Lean } from '../src/ring/lean.ts';

const { EnvoyMaglev, evenSlots, KafkaPartitions, NpmHashring, nodesOf, RedisCluster } = compat;
const PADDED = ['a', ' redis://b/secret', 'c\r'];

const WITH_NODES = {
  ...Object.fromEntries(
    Object.entries({ Ring, Lean, Rendezvous, Jump, JumpBack, KafkaPartitions }).map(([name, kind]) => [
      name,
      (nodes) => kind.of(nodes),
    ]),
  ),
  Maglev: (nodes) => Maglev.of(nodes, { tableSize: 101 }),
  EnvoyMaglev: (nodes) => EnvoyMaglev.of(nodes, { tableSize: 101 }),
  RedisCluster: (nodes) => RedisCluster.of(nodes.map((node, i) => ({ ...node, slots: [evenSlots(3)[i]] }))),
  'Ring.with': (nodes) => Ring.of(['first']).with(nodes[1]),
  'Jump.with': (nodes) => Jump.of(['first']).with(nodes[1]),
  'RingManager.apply': (add) => new RingManager(Ring.of(['first'])).apply({ add }),
  nodesOf: (nodes) => Ring.of(nodesOf(nodes.map(({ id, ...rest }) => ({ host: id, port: 80, ...rest })))),
  openPool: (nodes) => openPool({ nodes, open: ({ id }) => id }).close(),
};

const WITH_IDS = {
  'Ring, with strings,': (ids) => Ring.of(ids),
  NpmHashring: (ids) => new NpmHashring(ids),
  'NpmHashring, with hosts,': (ids) => new NpmHashring(ids.map((host) => ({ host, port: 80 }))),
  ...Object.fromEntries(
    Object.entries(WITH_NODES).map(([name, place]) => [name, (ids) => place(ids.map((id) => ({ id })))]),
  ),
};

test.each(Object.entries(WITH_IDS))(
  '%s refuses whitespace around an ID, and does not show the ID',
  async (_, place) => {
    await place(['a', 'cache b', 'c']);
    expect(() => place(PADDED)).toThrow(/^(?!.*secret).*whitespace.*Trimming moves keys/);
  },
);

test.each(Object.entries(WITH_NODES))('%s accepts such an ID with allowWhitespace', async (_, place) => {
  await expect((async () => place(PADDED.map((id) => ({ id, allowWhitespace: true }))))()).resolves.not.toBeNull();
});

test('whitespace around a zone is refused', () => {
  expect(() => Ring.of([{ id: 'a', zone: 'east ' }])).toThrow(
    expect.objectContaining({ code: 'bad-option', option: 'zone' }),
  );
});

test('a ring with such names keeps them, opens from its stored forms, and can be changed', () => {
  const ring = Ring.of([{ id: ' a', zone: ' east', allowWhitespace: true }, 'b']);
  for (const stored of [Ring.from(ring.toBytes()), Ring.from(ring.toJSON())]) {
    expect(stored.members[0]).toEqual({ id: ' a', weight: 1, zone: ' east' });
    expect(stored.with('c').reweight(' a', 2).without(' a').size).toBe(2);
  }
});
