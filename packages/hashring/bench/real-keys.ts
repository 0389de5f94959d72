/** Compares lookups of UUIDs, URLs and other keys with the fastest npm rings. Each has 100 nodes of 160 points. */
import { Bench, compareOnRealKeys } from '@dsys/bench-kit';
import { Ring } from '@dsys/hashring';
// @ts-expect-error It has no types.
import ConsistentHash from 'consistent-hash';
// @ts-expect-error It has no types.
import NodeHashRing from 'node-hashring';

const POINTS = 160;
const bench = new Bench('hashring-keys', { peers: ['consistent-hash', 'node-hashring'], from: import.meta.url });

const nodes = Array.from({ length: 100 }, (_, i) => `cache-${i}`);
const ring = Ring.of(nodes, { pointsPerNode: POINTS });
const nodeHashRing = new NodeHashRing(nodes, POINTS);
// Its hash has 29 bits.
const consistentHash = new ConsistentHash({ range: 2 ** 29 });
for (const node of nodes) consistentHash.add(node, POINTS);

await compareOnRealKeys(bench, {
  lookup: () => ({
    Ring: (key) => ring.owner(key),
    'npm consistent-hash': (key) => consistentHash.get(key),
    'npm node-hashring': (key) => nodeHashRing.findNode(key),
  }),
});
bench.end();
