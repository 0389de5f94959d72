import { crc32, murmur2 } from '@dsys/hash';
import { outOfRange, resolveOptions, wrongType } from '../errors.js';
import type { RingNode } from '../node.js';
import type { Placement } from '../placement.js';
import { checkLists } from '../placement.js';
import { Roster } from '../roster.js';

/**
 * A record's key as its serializer wrote it. Text is taken as UTF-8, as `StringSerializer` writes it; numbers depend on
 * the serializer: pass bytes.
 */
export type RecordKey = string | Uint8Array;

/**
 * The producer that chooses the partition: `java` is Apache Kafka's own client, `librdkafka` the default of the C
 * library (`partitioner=consistent_random`) and of the clients built on it, for Python, Go, .NET, PHP and Node. With
 * `partitioner=murmur2_random` those place keys as `java` does.
 */
export type KafkaClient = 'java' | 'librdkafka';

/** Seed of the murmur2 in `org.apache.kafka.common.utils.Utils`. */
const KAFKA_SEED = 0x9747b28c;

/**
 * The partition of a record with a key, as a producer chooses it: Apache Kafka's Java client by
 * `toPositive(murmur2(key)) % partitions`, where `toPositive` clears the sign bit, librdkafka by `crc32(key) %
 * partitions`.
 *
 * Known faults: a topic with one partition more sends nearly every key elsewhere, (n − 1) / n of them. Records without
 * a key are not hashed; librdkafka also sends records with an empty key to any partition, so that key is refused here.
 *
 * Migrate: choose the number of partitions once, large; where it must grow, copy the topic to a new one.
 */
export function kafkaPartition(key: RecordKey, partitions: number, client: KafkaClient = 'java'): number {
  if (!(Number.isInteger(partitions) && partitions >= 1 && partitions < 2 ** 31)) {
    throw outOfRange('partitions', 'an integer, 1..2147483647', partitions);
  }
  if (typeof key !== 'string' && !(key instanceof Uint8Array))
    throw wrongType('key', 'a string or the serialized bytes', key);
  if (client === 'java') return (murmur2(key, KAFKA_SEED) & 0x7fffffff) % partitions;
  checkClient(client);
  if (key.length === 0) throw outOfRange('key', 'not empty, since librdkafka sends empty keys to any partition', key);
  return crc32(key) % partitions;
}

function checkClient(client: unknown): void {
  if (client !== 'java' && client !== 'librdkafka') throw wrongType('client', '"java" or "librdkafka"', client);
}

/** Kafka's partitioner as a strategy: the nodes are the partitions, in their order. */
export class KafkaPartitions<N extends RingNode = RingNode> implements Placement<N> {
  readonly capabilities = {
    strategy: 'kafka',
    weights: false,
    owners: false,
    removal: 'last',
    minimal: false,
    ranges: false,
  } as const;
  readonly nodes: readonly N[];
  readonly client: KafkaClient;

  private constructor(nodes: readonly N[], client: KafkaClient) {
    this.nodes = nodes;
    this.client = client;
  }

  /** One node for each partition. Throws `RingError` empty-ring, duplicate-node. */
  static of<N extends RingNode>(
    nodes: Iterable<N>,
    options: { readonly client?: KafkaClient } = {},
  ): KafkaPartitions<N> {
    const { client = 'java' } = resolveOptions('KafkaPartitions.of', options, { client: true });
    checkClient(client);
    return new KafkaPartitions(Roster.of(nodes, false).nodes, client);
  }

  /** The number of partitions. */
  get size(): number {
    return this.nodes.length;
  }

  owner(key: RecordKey): N {
    return this.nodes[kafkaPartition(key, this.nodes.length, this.client)]!;
  }

  ownerMany(keys: readonly RecordKey[], out: N[] = []): N[] {
    checkLists(keys, out);
    out.length = keys.length;
    for (let i = 0; i < keys.length; i++) out[i] = this.owner(keys[i]!);
    return out;
  }
}
