/**
 * The cluster configuration. Its name, size and limits are immutable; members and keys change from epoch to epoch. Its
 * hash is part of every signed payload, so a statement is invalid in any other cluster or epoch.
 *
 *     n replicas, n ≥ 3f + 1        quorum ⌈(n + f + 1) / 2⌉        any two quorums share f + 1 replicas, one of them honest
 *
 *     n   4  5  6  7 …  10
 *     f   1  1  1  2     3
 *     q   3  4  4  5     7          2f + 1 would be too few for n = 5 and n = 6
 */
import {
  ByteWriter,
  maskArgument,
  type OptionNames,
  outOfRange,
  requireOptions,
  resolveOptions,
  writeString,
  wrongType,
} from '@dsys/codec';
import { checkInteger } from '@dsys/codec/schema';
import { checkNodeId, type NodeId } from '@dsys/transport';
import { sha256 } from '@noble/hashes/sha2.js';
import {
  DIGEST_BYTES,
  MAX_BATCH_BYTES,
  MAX_BATCH_REQUESTS,
  MAX_CLIENT_BYTES,
  MAX_CLUSTER_BYTES,
  MAX_REPLICAS,
  MAX_REQUEST_BYTES,
  MAX_SEQUENCE,
  MAX_WINDOW_SLOTS,
  SIGNATURE_BYTES,
} from './codec/limits.ts';
import type { StableCheckpoint } from './message.ts';
import type { CheckpointId } from './reconfiguration/types.ts';

/** A member of the cluster. */
export interface PbftReplica {
  /** The replica's node ID, as used by the transport. */
  readonly id: NodeId;
  /** The replica's Ed25519 public key, as 64 hexadecimal digits. */
  readonly publicKey: string;
}

/**
 * The initial cluster configuration. It must be the same on all replicas and clients. Keep passing it unchanged after a
 * reconfiguration, because all later configurations are verified against it.
 */
export interface PbftCluster {
  /** Cluster name, 1 to 64 bytes of UTF-8. */
  readonly name: string;
  /** The 4 to 64 members. Their order matters: replica v mod n is the primary of view v. */
  readonly replicas: readonly PbftReplica[];
  /**
   * Number of Byzantine replicas to tolerate.
   *
   * @defaultValue the maximum, ⌊(n − 1) / 3⌋
   */
  readonly f?: number;
  /**
   * Number of slots between checkpoints. Each checkpoint takes a snapshot.
   *
   * @defaultValue 128. In a service's `cluster.json`, it is 1,024 for four members, and less for more.
   */
  readonly checkpointSlots?: number;
  /**
   * Maximum number of slots after the last stable checkpoint (the distance between the watermarks), from 2 ×
   * `checkpointSlots` to 4,096.
   *
   * @defaultValue 2 × `checkpointSlots`
   */
  readonly windowSlots?: number;
  /**
   * Maximum size of an operation, in bytes. At most 1 MiB.
   *
   * @defaultValue 64 KiB
   */
  readonly requestBytes?: number;
  /**
   * Maximum size of the operations in one batch, in bytes, from `requestBytes` to 8 MiB. A replica may have to hold
   * this much in memory for every slot of the window.
   *
   * @defaultValue 256 KiB, or `requestBytes` if that is larger
   */
  readonly batchBytes?: number;
  /**
   * Maximum number of requests in one batch, at most 1,024.
   *
   * @defaultValue 256
   */
  readonly batchRequests?: number;
  /**
   * The `checkpoint` of the backup from which this cluster starts.
   *
   * @defaultValue none; the cluster starts with an empty state
   */
  readonly restoredFrom?: CheckpointId;
}

/** A validated cluster configuration with defaults and derived values, as returned by {@link checkCluster}. */
export interface Cluster extends Required<Omit<PbftCluster, 'restoredFrom'>>, Pick<PbftCluster, 'restoredFrom'> {
  /** The replica IDs, in the order of `replicas`. */
  readonly ids: readonly NodeId[];
  /** Number of replicas in a quorum: ⌈(n + f + 1) / 2⌉. */
  readonly quorum: number;
  /** SHA-256 hash of the initial configuration. Requests contain it, so they stay valid in all epochs. */
  readonly mark: Uint8Array;
  /** The first 32 bits of `mark`. Every message contains them. */
  readonly shortMark: number;
  /** Number of reconfigurations that have led to this configuration. */
  readonly epoch: number;
  /** SHA-256 hash of this configuration and all earlier ones. Every statement of a replica contains it. */
  readonly epochMark: Uint8Array;
  /** The checkpoint from which the epoch starts, or null. The configuration proves it, so it has no signatures. */
  readonly start: StableCheckpoint | null;
  /** The public keys of the clients that reconfigurations have added, by name, and null for those they have removed. */
  readonly clients: ReadonlyMap<string, string | null>;
  /** The public keys of replicas that reconfigurations have replaced. They can never become member keys again. */
  readonly retiredKeys: readonly string[];
}

const CLUSTER_FIELDS: OptionNames<PbftCluster> = {
  name: true,
  replicas: true,
  f: true,
  checkpointSlots: true,
  windowSlots: true,
  requestBytes: true,
  batchBytes: true,
  batchRequests: true,
  restoredFrom: true,
};

/** A result of `checkCluster` is a valid argument too. */
const CHECKED_FIELDS: OptionNames<Cluster> = {
  ...CLUSTER_FIELDS,
  ids: true,
  quorum: true,
  mark: true,
  shortMark: true,
  epoch: true,
  epochMark: true,
  start: true,
  clients: true,
  retiredKeys: true,
};

/** The entries of a service's cluster file also have an address. */
const REPLICA_FIELDS = { id: true, publicKey: true, address: true } as const;

const CHECKPOINT_FIELDS: OptionNames<CheckpointId> = { sequence: true, bytes: true, digest: true };

const CLUSTER_SUGGESTIONS: Readonly<Record<string, string>> = {
  cluster: 'name',
  nodes: 'replicas',
  members: 'replicas',
  faults: 'f',
  batchSize: 'batchRequests',
};

/** Returns the index in `cluster.ids` of the primary of a view. */
export const primaryOf = ({ ids }: Pick<Cluster, 'ids'>, view: number): number => view % ids.length;

/**
 * Returns an upper bound on the size of a message between replicas, in bytes. The largest message is either a full
 * batch or a NEW-VIEW in which every replica has prepared the whole window. The transport's frames and the storage's
 * records must be at least this large, or a view change may never finish.
 */
export function largestMessageBytes(cluster: Cluster): number {
  mustBeCluster(cluster);
  const { ids, windowSlots, batchBytes, batchRequests } = cluster;
  const n = ids.length;
  const signature = 1 + SIGNATURE_BYTES;
  const certificate = 3 * 8 + DIGEST_BYTES + n * signature;
  const newView = n * (certificate * (windowSlots + 1) + signature + 16) + windowSlots * (8 + DIGEST_BYTES + signature);
  const request = MAX_CLIENT_BYTES + SIGNATURE_BYTES + 16;
  return Math.max(newView, batchBytes + batchRequests * request + certificate) + 256;
}

/** Throws a `TypeError` unless `cluster` was returned by `checkCluster`. */
export function mustBeCluster(cluster: Cluster): void {
  if (cluster?.mark === undefined) throw wrongType('cluster', 'the result of checkCluster', cluster);
}

/**
 * Validates a cluster configuration, fills in the defaults, and computes the quorum size and configuration hash.
 *
 * @throws A `RangeError` or `TypeError` that names the invalid field.
 * @example
 * ```ts
 * import { checkCluster, type PbftReplica } from '@dsys/pbft';
 *
 * declare const replicas: PbftReplica[];
 * const { f, quorum } = checkCluster({ name: 'ledger', replicas });
 * console.log(`tolerates ${f} Byzantine replicas with quorums of ${quorum}`);
 * ```
 */
export function checkCluster(of: PbftCluster): Cluster {
  const { name, replicas } = requireOptions(of);
  const fields = 'mark' in of ? CHECKED_FIELDS : CLUSTER_FIELDS;
  resolveOptions<object>('PbftCluster', of, fields, {
    suggestions: CLUSTER_SUGGESTIONS,
  });

  if ('epoch' in of && 'mark' in of && of.epoch !== 0) {
    throw outOfRange('cluster.epoch', '0: pass the initial configuration, and later ones as its history', of.epoch);
  }

  checkName(name);
  checkReplicas(replicas);
  const n = replicas.length;
  const maxFaults = Math.floor((n - 1) / 3);
  const { f = maxFaults, checkpointSlots = 128, requestBytes = 64 << 10, batchRequests = 256 } = of;
  const { windowSlots = 2 * checkpointSlots, batchBytes = Math.max(256 << 10, requestBytes) } = of;
  if (typeof f !== 'number') throw wrongType('f', 'a number', f);
  if (!(Number.isInteger(f) && f >= 1 && f <= maxFaults)) {
    throw outOfRange(
      'f',
      n < 4 ? `1 or more, which requires at least 4 replicas (there are ${n})` : `1..${maxFaults} of ${n} replicas`,
      f,
    );
  }

  checkInteger('checkpointSlots', checkpointSlots, 1, MAX_WINDOW_SLOTS / 2);
  checkInteger('windowSlots', windowSlots, 2 * checkpointSlots, MAX_WINDOW_SLOTS);
  checkInteger('requestBytes', requestBytes, 1, MAX_REQUEST_BYTES);
  checkInteger('batchBytes', batchBytes, requestBytes, MAX_BATCH_BYTES);
  checkInteger('batchRequests', batchRequests, 1, MAX_BATCH_REQUESTS);

  const restoredFrom = of.restoredFrom === undefined ? null : checkStart(of.restoredFrom, checkpointSlots);
  const all = {
    name,
    replicas: replicas.map(({ id, publicKey }) => ({ id, publicKey: publicKey.toLowerCase() })),
    f,
    checkpointSlots,
    windowSlots,
    requestBytes,
    batchBytes,
    batchRequests,
    ...(restoredFrom !== null && { restoredFrom }),
  };

  const mark = sha256(textOf(all));
  return {
    ...all,
    ids: all.replicas.map(({ id }) => id),
    quorum: Math.ceil((n + f + 1) / 2),
    mark,
    shortMark: new DataView(mark.buffer, mark.byteOffset).getUint32(0),
    epoch: 0,
    epochMark: mark,
    start: restoredFrom && { ...restoredFrom, signatures: [] },
    clients: new Map(),
    retiredKeys: [],
  };
}

/** Returns the `checkpointSlots` with which a configuration would have this hash, or null if something else differs. */
export function checkpointSlotsOf(mark: Uint8Array, cluster: Cluster): number | null {
  for (let checkpointSlots = 1; checkpointSlots <= MAX_WINDOW_SLOTS / 2; checkpointSlots++) {
    const candidate = sha256(textOf({ ...cluster, checkpointSlots, windowSlots: 2 * checkpointSlots }));
    if (candidate.every((byte, i) => byte === mark[i])) {
      return checkpointSlots === cluster.checkpointSlots ? null : checkpointSlots;
    }
  }
  return null;
}

/** Serializes the configuration canonically, independent of the order of its fields. */
function textOf({ replicas, restoredFrom, ...limits }: Pick<Cluster, keyof PbftCluster>): Uint8Array {
  const writer = new ByteWriter();
  const { name, f, checkpointSlots, windowSlots, requestBytes, batchBytes, batchRequests } = limits;
  const members = replicas.map(({ id, publicKey }) => [id, publicKey]);
  writeString(
    writer,
    JSON.stringify([name, members, f, checkpointSlots, windowSlots, requestBytes, batchBytes, batchRequests]),
  );
  if (restoredFrom !== undefined) writeString(writer, JSON.stringify(restoredFrom));
  return writer.finish();
}

function checkStart(start: CheckpointId, checkpointSlots: number): CheckpointId {
  const { sequence, bytes, digest } = resolveOptions<CheckpointId>('restoredFrom', Object(start), CHECKPOINT_FIELDS);
  checkInteger('restoredFrom.sequence', sequence, 1, MAX_SEQUENCE);
  checkInteger('restoredFrom.bytes', bytes, 0);

  if (typeof digest !== 'string' || !/^[\da-f]{64}$/.test(digest)) {
    throw outOfRange('restoredFrom.digest', '64 lowercase hexadecimal digits', digest);
  }
  if (sequence % checkpointSlots !== 0) {
    throw outOfRange(
      'checkpointSlots',
      `a divisor of restoredFrom.sequence, ${sequence}, such as the value of the old cluster`,
      checkpointSlots,
    );
  }

  return { sequence, bytes, digest };
}

function checkName(name: string): void {
  if (typeof name !== 'string') throw wrongType('name', 'a string', name);
  const expected = `1 to ${MAX_CLUSTER_BYTES} bytes of UTF-8`;
  if (name === '' || name.length > MAX_CLUSTER_BYTES) throw outOfRange('name', expected, name);
  try {
    writeString(new ByteWriter(), name, MAX_CLUSTER_BYTES);
  } catch {
    throw outOfRange('name', expected, name);
  }
}

function checkReplicas(replicas: readonly PbftReplica[]): void {
  if (!Array.isArray(replicas)) throw wrongType('replicas', 'an array of { id, publicKey }', maskArgument(replicas));
  if (replicas.length === 0 || replicas.length > MAX_REPLICAS) {
    throw outOfRange('replicas', `4..${MAX_REPLICAS} replicas`, replicas.length);
  }

  const ids = new Set<string>();
  const keys = new Map<string, string>();
  for (const [i, replica] of replicas.entries()) {
    const { id, publicKey } = resolveOptions<PbftReplica>(`replicas[${i}]`, Object(replica), REPLICA_FIELDS);
    checkNodeId(`replicas[${i}].id`, id);
    if (typeof publicKey !== 'string') throw wrongType(`replicas[${i}].publicKey`, 'a string', publicKey);
    if (!/^[0-9a-f]{64}$/i.test(publicKey)) {
      throw outOfRange(`replicas[${i}].publicKey`, '64 hexadecimal digits', publicKey);
    }
    if (ids.has(id)) throw outOfRange(`replicas[${i}].id`, 'unique within the cluster', id);

    const key = publicKey.toLowerCase();
    const owner = keys.get(key);
    if (owner !== undefined) {
      throw outOfRange(`replicas[${i}].publicKey`, `unique, but ${owner} has the same key`, publicKey);
    }

    ids.add(id);
    keys.set(key, id);
  }
}
