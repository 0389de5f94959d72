/**
 * Estimates the number of distinct keys in a store and finds its hottest keys. Five `@dsys/quorum` nodes hold three
 * replicas of each key, so per-node counts cannot be summed. Instead, each node fills two mergeable sketches of 12 and
 * 6 kilobytes.
 *
 *     node sketches/store-figures.ts
 */
import { TopK } from '@dsys/cms';
import { HyperLogLog } from '@dsys/hll';
import { QuorumNode } from '@dsys/quorum/driver';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';

const network = memoryNetwork();
const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'].map((id) => ({ id }));
const store = await Promise.all(
  nodes.map(async ({ id }) => {
    const parts = { transport: network.join(id), storage: openMemory() };
    const node = await QuorumNode.bootstrap({ cluster: 'shop', nodes, id, ...parts });
    return { node, asked: TopK.spaceSaving({ capacity: 100 }) };
  }),
);

/** Reads a key through one node and records the access. */
async function read(key: string, at: number): Promise<void> {
  const { node, asked } = store[at % store.length]!;
  asked.add(key);
  await node.get(key);
}

const PRODUCTS = 1_000;
for (let i = 0; i < PRODUCTS; i++) await store[i % store.length]!.node.put(`product/${i}`, Buffer.from('…'), { w: 3 });
// The n-th product has a frequency proportional to 1/n.
for (let i = 0; i < 1_000; i++) await read(`product/${Math.floor(PRODUCTS ** (i / 1_000)) - 1}`, i);

const copies = store.map(({ node }) => node.status().keys).reduce((a, b) => a + b);
const sketches = store.map(({ node }) => {
  const keys = HyperLogLog.create({ precision: 14 });
  keys.addMany(node.keys());
  return keys;
});
const distinct = sketches.reduce((a, b) => a.merge(b)).estimate();
console.log(`${copies} copies on all nodes, of about ${Math.round(distinct / 100) * 100} keys`);

const asked = store.map(({ asked: those }) => those).reduce((a, b) => a.merge(b));
const most = asked.top(3).map(({ key, estimate }) => `${key} ${estimate} times`);
console.log(`asked for most: ${most.join(', ')}`);
for (const { node } of store) await node.close();
