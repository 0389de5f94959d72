/**
 * Compatibility modes that place keys exactly like other clients and proxies.
 *
 * Ring-based clients are dialects for `Ring.of`. Envoy's Maglev, Redis Cluster's slots and Kafka's partitions are
 * separate strategies. The documentation of each names the program version that it matches, its known defects, and how
 * to migrate away from it.
 */
export { type CompareOptions, type Comparison, compare, type Preset } from './compare.ts';
export type { Difference } from './differences.ts';
export { EnvoyMaglev, type EnvoyMaglevOptions } from './envoy-maglev.ts';
export { type EnvoyRingOptions, envoyRing } from './envoy-ring.ts';
export { type HaproxyHash, type HaproxyOptions, haproxy } from './haproxy.ts';
export { type KafkaClient, KafkaPartitions, kafkaPartition, type RecordKey } from './kafka.ts';
export type { LibmemcachedHash, TwemproxyHash } from './libhashkit.ts';
export { libketama } from './libketama.ts';
export { type LibmemcachedOptions, libmemcached, libmemcachedWeighted } from './libmemcached.ts';
export { nginx } from './nginx.ts';
export { type NpmDialectOptions, npmHashringDialect } from './npm-dialect.ts';
export type { NpmAlgorithm, NpmDigest } from './npm-digest.ts';
export { NpmHashring, npmHashring } from './npm-hashring.ts';
export type { NpmHashringOptions } from './npm-options.ts';
export type { NpmServer, NpmServerObject, NpmServerOptions, NpmServers } from './npm-servers.ts';
export { pythonHashRing, uhashring } from './python.ts';
export {
  evenSlots,
  keySlot,
  RedisCluster,
  SLOT_COUNT,
  type SlotMove,
  type SlotNode,
  type SlotRange,
} from './redis-cluster.ts';
export type { CompatDialect, DialectRules } from './rules.ts';
export { nodesOf, type Server, type ServerNode } from './servers.ts';
export { type SpymemcachedOptions, spymemcached } from './spymemcached.ts';
export { type TwemproxyOptions, twemproxy } from './twemproxy.ts';
