/**
 * The records in etcd's bbolt file. The layout is that of `storage/schema/bucket.go`, `storage/mvcc/revision.go` and
 * `lease/leasepb/lease.proto` in https://github.com/etcd-io/etcd/tree/c34dc7ee0/server, and is the same in 3.4 and 3.5.
 *
 *     bucket   key                                        value
 *     key      revision, followed by "t" for a tombstone  KeyValue message
 *     lease    ID, big-endian                             Lease message
 *     meta     finishedCompactRev, scheduledCompactRev    revision
 *     auth     authEnabled                                1 or 0
 *
 *     revision: the store's revision, u64 big-endian │ "_" │ position within the transaction, u64 big-endian
 */
import { Buffer } from 'node:buffer';
import type { KeyValue } from '../../model.ts';
import type { Lease } from '../../store/leases.ts';
import { decode, encode, type Message, type MessageName, ProtoError } from '../proto/index.ts';
import { type Item, malformed } from './bbolt-format.ts';

/** The keys of the `meta` bucket that hold a compaction's revision, in ascending order. */
export const COMPACTION_KEYS: readonly string[] = ['finishedCompactRev', 'scheduledCompactRev'];

const REVISION_BYTES = 17;
const SEPARATOR = 0x5f;
const TOMBSTONE = 0x74;
/** Leaves room below the store's limit of 2^50 for raising the revision. */
const MAX_REVISION = 2 ** 49;
/** `MaxLeaseTTL` in etcd's `lease/lessor.go`. */
const MAX_TTL_SECONDS = 9_000_000_000;

/**
 * etcd's `Lease` message has three integers: ID, TTL and remaining TTL. It borrows the field table of a message with the
 * same wire layout, because every client bundle contains all field tables.
 */
const LEASE = { message: 'ResponseHeader', id: 'cluster_id', ttl: 'member_id' } as const;

type LeaseRecord = Pick<Lease, 'id' | 'ttlSeconds'>;

export const isTombstone = (revision: Buffer): boolean => revision[REVISION_BYTES] === TOMBSTONE;

export function encodeRevision(revision: number, position = 0): Buffer {
  const bytes = Buffer.alloc(REVISION_BYTES);
  bytes.writeBigUInt64BE(BigInt(revision));
  bytes[8] = SEPARATOR;
  bytes.writeBigUInt64BE(BigInt(position), 9);
  return bytes;
}

export function decodeRevision(bytes: Buffer): number {
  if (bytes.length !== REVISION_BYTES + (isTombstone(bytes) ? 1 : 0) || bytes[8] !== SEPARATOR) {
    throw malformed('a revision has an unknown format');
  }
  const revision = Number(bytes.readBigUInt64BE());
  if (revision > MAX_REVISION) throw malformed(`the revision ${revision} exceeds ${MAX_REVISION}`);
  return revision;
}

export const encodeKeyValue = ({ key, value, createRevision, modRevision, version, lease }: KeyValue): Buffer =>
  encode('KeyValue', { key, value, create_revision: createRevision, mod_revision: modRevision, version, lease });

/** The key and the value are views of the input. */
export function decodeKeyValue(bytes: Buffer): KeyValue {
  const { key, value, create_revision, mod_revision, version, lease } = decodeMessage('KeyValue', bytes);
  return { key, value, createRevision: create_revision, modRevision: mod_revision, version, lease };
}

export function encodeLease({ id, ttlSeconds }: LeaseRecord): Item {
  const key = Buffer.alloc(8);
  key.writeBigInt64BE(id);
  return { key, value: encode(LEASE.message, { [LEASE.id]: BigInt.asUintN(64, id), [LEASE.ttl]: BigInt(ttlSeconds) }) };
}

/** Ignores the remaining TTL, because the lease may have been renewed after the snapshot. */
export function decodeLease(bytes: Buffer): LeaseRecord {
  const fields = decodeMessage(LEASE.message, bytes);
  const id = BigInt.asIntN(64, fields[LEASE.id]);
  const ttlSeconds = Number(fields[LEASE.ttl]);
  if (id === 0n || ttlSeconds > MAX_TTL_SECONDS) throw malformed(`a lease has the ID ${id} and the TTL ${ttlSeconds}`);
  return { id, ttlSeconds: Math.max(1, ttlSeconds) };
}

function decodeMessage<N extends MessageName>(name: N, bytes: Buffer): Message<N> {
  try {
    return decode(name, bytes);
  } catch (cause) {
    throw cause instanceof ProtoError ? malformed('a record is not valid protobuf', { cause }) : cause;
  }
}
