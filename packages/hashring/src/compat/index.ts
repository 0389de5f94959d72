/**
 * Compatibility modes that place keys exactly like other clients and proxies.
 *
 * Ring-based clients are dialects for `Ring.of`. Envoy's Maglev, Redis Cluster's slots and Kafka's partitions are
 * separate strategies. The documentation of each names the program version that it matches, its known defects, and how
 * to migrate away from it.
 */
export { type CompareOptions, type Comparison, compare, type Preset } from './compare.js';
export type { Difference } from './differences.js';
export { EnvoyMaglev, type EnvoyMaglevOptions } from './envoy-maglev.js';
export { type EnvoyRingOptions, envoyRing } from './envoy-ring.js';
export { type HaproxyHash, type HaproxyOptions, haproxy } from './haproxy.js';
export { type KafkaClient, KafkaPartitions, kafkaPartition, type RecordKey } from './kafka.js';
export type { LibmemcachedHash, TwemproxyHash } from './libhashkit.js';
export { libketama } from './libketama.js';
export { type LibmemcachedOptions, libmemcached, libmemcachedWeighted } from './libmemcached.js';
export { nginx } from './nginx.js';
export { type NpmDialectOptions, npmHashringDialect } from './npm-dialect.js';
export type { NpmAlgorithm, NpmDigest } from './npm-digest.js';
export { NpmHashring, npmHashring } from './npm-hashring.js';
export type { NpmHashringOptions } from './npm-options.js';
export type { NpmServer, NpmServerObject, NpmServerOptions, NpmServers } from './npm-servers.js';
export { pythonHashRing, uhashring } from './python.js';
export {
  evenSlots,
  keySlot,
  RedisCluster,
  SLOT_COUNT,
  type SlotMove,
  type SlotNode,
  type SlotRange,
} from './redis-cluster.js';
export type { CompatDialect, DialectRules } from './rules.js';
export { nodesOf, type Server, type ServerNode } from './servers.js';
export { type SpymemcachedOptions, spymemcached } from './spymemcached.js';
export { type TwemproxyOptions, twemproxy } from './twemproxy.js';
