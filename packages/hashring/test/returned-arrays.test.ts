import { describe, expect, test } from 'vitest';
import { compare, EnvoyMaglev, evenSlots, KafkaPartitions, RedisCluster } from '../src/compat/index.ts';
import { bounded, diff, Jump, JumpBack, Maglev, Rendezvous, Ring } from '../src/index.ts';
import { Ring as LeanRing } from '../src/ring/lean.ts';

const KEYS = Array.from({ length: 50 }, (_, i) => `user:${i}`);
const ids = () => ['a', 'b', 'c', 'd'];
const weighted = () => ids().map((id, i) => ({ id, weight: 1 + (i % 3), zone: `zone-${i % 2}` }));
const masters = () => evenSlots(4).map((range, i) => ({ id: `redis-${i}`, slots: [range] }));
const smallRing = (nodes) => Ring.of(nodes, { pointsPerNode: 8 });

const STRATEGIES = [
  ['Ring', smallRing, weighted],
  ['the lean Ring', (nodes) => LeanRing.of(nodes, { pointsPerNode: 8 }), weighted],
  ['Rendezvous', (nodes) => Rendezvous.of(nodes), weighted],
  ['Maglev', (nodes) => Maglev.of(nodes, { tableSize: 101 }), weighted],
  ['EnvoyMaglev', (nodes) => EnvoyMaglev.of(nodes, { tableSize: 101 }), weighted],
  ['Jump', (nodes) => Jump.of(nodes), ids],
  ['JumpBack', (nodes) => JumpBack.of(nodes), ids],
  ['KafkaPartitions', (nodes) => KafkaPartitions.of(nodes), ids],
  ['RedisCluster', (nodes) => RedisCluster.of(nodes), masters],
] as const;

/** Calls every method that the strategy has. */
function resultsOf(placement) {
  const changed = [
    placement.with?.('e'),
    placement.without?.('b'),
    placement.withoutLast?.(),
    placement.reweight?.('a', 3),
  ];
  return {
    size: placement.size,
    owners: placement.ownerMany(KEYS),
    replicas: KEYS.map((key) => placement.owners?.(key, { n: 2 })),
    spread: KEYS.map((key) => placement.owners?.(key, { n: 2, spread: 'zone' })),
    node: placement.nodeById?.('a'),
    weight: placement.weightOf?.('a'),
    ownership: placement.ownership?.(),
    fingerprint: placement.fingerprint,
    json: placement.toJSON?.(),
    bytes: placement.toBytes?.(),
    changed: changed.map((each) => each && [each.nodes, each.members, each.ownerMany(KEYS)]),
  };
}

describe.each(STRATEGIES)('%s', (_, create, list) => {
  test.each([
    ['reversed', (array) => array.reverse()],
    ['emptied', (array) => array.splice(0)],
  ])('gives the same results after its arrays are %s', (_, change) => {
    const given = list();
    const placement = create(given);
    for (const array of [given, placement.nodes, placement.members ?? []]) change(array);
    expect(resultsOf(placement)).toEqual(resultsOf(create(list())));
  });

  test('returns the same arrays each time, and has a size behind a Proxy', () => {
    const placement = create(list());
    expect(placement.nodes).toBe(placement.nodes);
    expect(placement.members).toBe(placement.members);
    expect(new Proxy(placement, {}).size).toBe(4);
  });
});

test.each(STRATEGIES.filter(([, , list]) => list === weighted))('%s ignores a change to a member', (_, create) => {
  const placement = create(weighted());
  placement.members[0].weight = 7;
  expect(resultsOf(placement)).toEqual(resultsOf(create(weighted())));
});

test('a restored ring keeps its stored weights if revive changes its argument', () => {
  const ring = smallRing(weighted());
  const restored = Ring.from(ring.toBytes(), { revive: (member) => Object.assign(member, { weight: 7 }) });
  expect(restored.toJSON()).toEqual(ring.toJSON());
});

test('bounded assigns the same nodes after the arrays of its ring are reversed', () => {
  function assigned(ring) {
    const balancer = bounded(ring, { epsilon: 0.25 });
    const nodes = KEYS.map((key) => balancer.acquire(key, { skip: ['b'] }).node);
    balancer.follow(ring.without('c'));
    return [nodes, balancer.loadOf('a'), balancer.capacityOf('a')];
  }

  const ring = smallRing(weighted());
  ring.nodes.reverse();
  ring.members.reverse();
  expect(assigned(ring)).toEqual(assigned(smallRing(weighted())));
});

test('a plan finds and stores the same ranges after they are reversed', () => {
  const ring = smallRing(ids());
  const [plan, twin] = [diff(ring, ring.with('e')), diff(ring, ring.with('e'))];
  plan.ranges.reverse();
  expect(KEYS.map((key) => plan.moves(key))).toEqual(KEYS.map((key) => twin.moves(key)));
  expect(plan.toJSON()).toEqual(twin.toJSON());
});

test('compare gives the second preset the original list if the first reverses it', () => {
  const reversing = (nodes) => Jump.of(nodes.reverse());
  expect(compare(reversing, (nodes) => Jump.of(nodes), ids(), { keys: KEYS }).moved).toBe(1);
});
