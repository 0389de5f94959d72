/**
 * A cluster of replicas, at most `f` of which may do anything at all. Its name, members, keys and limits are fixed for good and the
 * same everywhere. All of them go into the cluster's mark, and the mark into every text that is signed: no statement made for one
 * cluster can pass in another.
 *
 *     n replicas, n ≥ 3f + 1        quorum ⌈(n + f + 1) / 2⌉        any two quorums share f + 1 replicas, so one that is honest
 *
 *     n   4  5  6  7 …  10
 *     f   1  1  1  2     3
 *     q   3  4  4  5     7          2f + 1 would be too few for 5 and 6 (B11)
 */
import {
  ByteWriter,
  type OptionNames,
  outOfRange,
  requireOptions,
  resolveOptions,
  writeString,
  wrongType,
} from '@dsys/codec';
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
  MAX_WINDOW_SLOTS,
  SIGNATURE_BYTES,
} from './codec/limits.js';

/** A replica, and the key that its statements are checked with. */
export interface PbftReplica {
  readonly id: NodeId;
  /** An Ed25519 public key, 64 digits in hexadecimal. */
  readonly publicKey: string;
}

/** Says who keeps the ledger, and within which limits. Plain data, the same on all replicas and clients. */
export interface PbftCluster {
  /** Tells this cluster from others. 1 to 64 bytes of UTF-8. */
  readonly name: string;
  /** The order counts: view v is led by replica v mod n. At least 4, at most 64. */
  readonly replicas: readonly PbftReplica[];
  /** How many of them may lie. Default: as many as possible, ⌊(n − 1) / 3⌋. */
  readonly f?: number;
  /** Slots between two checkpoints, each of which takes a snapshot. Default 128. */
  readonly checkpointSlots?: number;
  /** Slots that may be under way behind the last stable checkpoint, at least two checkpoints. Default 256. */
  readonly windowSlots?: number;
  /** Most bytes of an operation. Default 64 KiB, at most 1 MiB. */
  readonly requestBytes?: number;
  /**
   * Most bytes of the operations of one slot, at least `requestBytes`. Default 256 KiB, at most 8 MiB. A replica may have to keep so many
   * for each slot of the window.
   */
  readonly batchBytes?: number;
  /** Most requests of one slot. Default 256, at most 1,024. */
  readonly batchRequests?: number;
}

/** A cluster with its defaults, and what follows from them. */
export interface Cluster extends Required<PbftCluster> {
  readonly ids: readonly NodeId[];
  /** Replicas that any decision needs. */
  readonly quorum: number;
  /** SHA-256 of all the above, which each signed text contains; and its first 32 bits, which each message does. */
  readonly mark: Uint8Array;
  readonly shortMark: number;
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
};

const CLUSTER_SUGGESTIONS: Readonly<Record<string, string>> = {
  cluster: 'name',
  nodes: 'replicas',
  members: 'replicas',
  faults: 'f',
  batchSize: 'batchRequests',
};

/** The replica that leads a view. */
export const primaryOf = ({ ids }: Pick<Cluster, 'ids'>, view: number): number => view % ids.length;

/**
 * The largest message between replicas: a slot with all its requests, or a NEW-VIEW in which every replica has prepared the whole window. Frames
 * and records must have room for it, or a view change never ends (B20).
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

/** Throws `TypeError` for all but a result of `checkCluster`. */
export function mustBeCluster(cluster: Cluster): void {
  if (cluster?.mark === undefined) throw wrongType('cluster', 'the result of checkCluster', cluster);
}

/** Fills in the defaults. Throws `RangeError` or `TypeError` naming the field. */
export function checkCluster(of: PbftCluster): Cluster {
  const { name, replicas } = requireOptions(of);
  // A result of this function is a valid argument, although it has further fields.
  if (!('mark' in of)) resolveOptions('PbftCluster', of, CLUSTER_FIELDS, { suggestions: CLUSTER_SUGGESTIONS });
  checkName(name);
  checkReplicas(replicas);
  const n = replicas.length;
  const most = Math.floor((n - 1) / 3);
  const { f = most, checkpointSlots = 128, requestBytes = 64 << 10, batchRequests = 256 } = of;
  const { windowSlots = 2 * checkpointSlots, batchBytes = Math.max(256 << 10, requestBytes) } = of;
  if (typeof f !== 'number') throw wrongType('f', 'a number', f);
  if (!(Number.isInteger(f) && f >= 1 && f <= most))
    throw outOfRange(
      'f',
      n < 4 ? `1 or more, which takes 4 replicas (there are ${n})` : `1..${most} of ${n} replicas`,
      f,
    );
  checkInteger('checkpointSlots', checkpointSlots, 1, MAX_WINDOW_SLOTS / 2);
  checkInteger('windowSlots', windowSlots, 2 * checkpointSlots, MAX_WINDOW_SLOTS);
  checkInteger('requestBytes', requestBytes, 1, MAX_REQUEST_BYTES);
  checkInteger('batchBytes', batchBytes, requestBytes, MAX_BATCH_BYTES);
  checkInteger('batchRequests', batchRequests, 1, MAX_BATCH_REQUESTS);
  const all = {
    name,
    replicas: replicas.map(({ id, publicKey }) => ({ id, publicKey: publicKey.toLowerCase() })),
    f,
    checkpointSlots,
    windowSlots,
    requestBytes,
    batchBytes,
    batchRequests,
  };
  const mark = sha256(textOf(all));
  return {
    ...all,
    ids: all.replicas.map(({ id }) => id),
    quorum: Math.ceil((n + f + 1) / 2),
    mark,
    shortMark: new DataView(mark.buffer, mark.byteOffset).getUint32(0),
  };
}

/** The same text on all replicas, whatever the order of the fields they were given. */
function textOf({ replicas, ...limits }: Required<PbftCluster>): Uint8Array {
  const writer = new ByteWriter();
  const { name, f, checkpointSlots, windowSlots, requestBytes, batchBytes, batchRequests } = limits;
  const members = replicas.map(({ id, publicKey }) => [id, publicKey]);
  writeString(
    writer,
    JSON.stringify([name, members, f, checkpointSlots, windowSlots, requestBytes, batchBytes, batchRequests]),
  );
  return writer.finish();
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
  if (!Array.isArray(replicas)) throw wrongType('replicas', 'an array of { id, publicKey }', replicas);
  if (replicas.length === 0 || replicas.length > MAX_REPLICAS)
    throw outOfRange('replicas', `4..${MAX_REPLICAS} replicas`, replicas.length);
  const ids = new Set<string>();
  const keys = new Map<string, string>();
  for (const [i, replica] of replicas.entries()) {
    const { id, publicKey } = Object(replica) as PbftReplica;
    checkNodeId(`replicas[${i}].id`, id);
    if (typeof publicKey !== 'string') throw wrongType(`replicas[${i}].publicKey`, 'a string', publicKey);
    if (!/^[0-9a-f]{64}$/i.test(publicKey))
      throw outOfRange(`replicas[${i}].publicKey`, '64 digits in hexadecimal', publicKey);
    if (ids.has(id)) throw outOfRange(`replicas[${i}].id`, 'another than those before it', id);
    const key = publicKey.toLowerCase();
    const owner = keys.get(key);
    if (owner !== undefined)
      throw outOfRange(`replicas[${i}].publicKey`, `a key of its own, not that of ${owner}`, publicKey);
    ids.add(id);
    keys.set(key, id);
  }
}

function checkInteger(option: string, value: number, least: number, most: number): void {
  if (typeof value !== 'number') throw wrongType(option, 'a number', value);
  if (!Number.isSafeInteger(value) || value < least || value > most)
    throw outOfRange(option, `${least}..${most}`, value);
}
