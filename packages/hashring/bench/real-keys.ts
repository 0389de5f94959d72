/** Compares lookups of a service's keys, and a cold start, with the fastest npm rings. */
import { Bench, compareColdStart, compareOnRealKeys } from '@dsys/bench-kit';
import type * as hashring from '@dsys/hashring';
// @ts-expect-error It has no types.
import ConsistentHash from 'consistent-hash';
// @ts-expect-error It has no types.
import NodeHashRing from 'node-hashring';

/** Our ring keeps its default of 512 points per node, so it searches a larger table than the peers. */
const PEER_POINTS = 160;
const bench = new Bench('hashring-keys', { peers: ['consistent-hash', 'node-hashring'], from: import.meta.url });

const nodes = Array.from({ length: 100 }, (_, i) => `cache-${i}`);
const create = ({ Ring }: typeof hashring) => Ring.of(nodes);

function consistentHash(): unknown {
  // Its hash has 29 bits.
  const ring = new ConsistentHash({ range: 2 ** 29 });
  for (const node of nodes) ring.add(node, PEER_POINTS);
  return ring;
}

await compareOnRealKeys(bench, 'hashring', {
  lookup: {
    create,
    call: 'it.owner(key)',
    peers: {
      'consistent-hash': { create: consistentHash, call: 'it.get(key)' },
      'node-hashring': { create: () => new NodeHashRing(nodes, PEER_POINTS), call: 'it.findNode(key)' },
    },
  },
  'three owners': {
    create,
    call: 'it.owners(key, { n: 3 })',
    peers: { 'consistent-hash': { create: consistentHash, call: 'it.get(key, 3)' } },
    kinds: ['short', 'concatenated', 'sliced', 'UUIDs'],
  },
});

// Our ring has its default of 512 points per node. The peer runs with as many, and with its own default.
const tenNodes = JSON.stringify(nodes.slice(0, 10));
compareColdStart(bench, 'hashring', {
  calls: `library.Ring.of(${tenNodes}).owner('user:42')`,
  peers: [512, 40].map((points) => ({
    name: 'consistent-hash',
    setting: `${points} points`,
    calls: `const ring = new library.default({ weight: ${points} });
      for (const node of ${tenNodes}) ring.add(node);
      ring.get('user:42')`,
  })),
  from: import.meta.url,
});
bench.end();
