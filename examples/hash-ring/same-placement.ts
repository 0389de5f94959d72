/**
 * Reproduces the key placement of existing clients: libmemcached and Redis Cluster. A new service can then run
 * alongside an old one, or replace it, without a cold cache.
 *
 *     node hash-ring/same-placement.ts
 */
import { diff, Ring } from '@dsys/hashring';
import { compare, evenSlots, keySlot, libmemcachedWeighted, nodesOf, RedisCluster } from '@dsys/hashring/compat';

console.log('— memcached —');

// Servers as configured in libmemcached, PHP's Memcached or pylibmc. Each node keeps its host and port for the client.
const servers = nodesOf([
  { host: '127.0.1.1', port: 11211, weight: 1 },
  { host: '127.0.1.2', port: 11211, weight: 2 },
  { host: '127.0.1.3', port: 11211, weight: 3 },
  { host: '127.0.1.4', port: 11211, weight: 4 },
]);
const fleet = Ring.of(servers, { dialect: libmemcachedWeighted() });

// Results from libmemcached 1.1.4 (memcached_generate_hash, MEMCACHED_BEHAVIOR_KETAMA_WEIGHTED).
const answers = new Map([
  ['user:6614563:profile', '127.0.1.1'],
  ['user:5859853:profile', '127.0.1.4'],
  ['user:2556872:profile', '127.0.1.2'],
  ['user:1185243:profile', '127.0.1.3'],
]);
for (const [key, host] of answers) {
  const server = fleet.owner(key);
  console.log(`${key} → ${server.host}:${server.port}, ${server.host === host ? 'as' : 'NOT AS'} libmemcached has it`);
}

// Unlike the default placement, libmemcached's also moves keys between unchanged servers. Compare the cost of adding a
// server with each, and of switching from one to the other.
const own = Ring.of(servers);
const fifth = { id: '127.0.1.5:11211', host: '127.0.1.5', port: 11211, weight: 2 };
console.log(
  `a fifth server moves ${percent(diff(fleet, fleet.with(fifth)).moved)} of the keys, by our rules ${percent(diff(own, own.with(fifth)).moved)}`,
);
console.log(`to change the rules moves ${percent(compare(fleet.dialect, own.dialect, servers).moved)}, once\n`);

console.log('— Redis Cluster —');

// Masters and their slots as reported by CLUSTER SLOTS, here as assigned by `redis-cli --cluster create`.
const [first, second, third] = evenSlots(3);
const cluster = RedisCluster.of([
  { id: 'redis-1', slots: [first!] },
  { id: 'redis-2', slots: [second!] },
  { id: 'redis-3', slots: [third!] },
]);
// Examples from the CLUSTER KEYSLOT documentation. Only the hash tag in braces is hashed, so such keys share a slot.
for (const [key, slot] of [
  ['somekey', 11058],
  ['foo{hash_tag}', 2515],
  ['bar{hash_tag}', 2515],
] as const) {
  console.log(
    `${key} → slot ${keySlot(key)}, ${keySlot(key) === slot ? 'as' : 'NOT AS'} Redis has it, on ${cluster.owner(key).id}`,
  );
}

function percent(share: number): string {
  return `${(100 * share).toFixed(1)} %`;
}
