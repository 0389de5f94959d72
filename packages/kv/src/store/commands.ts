/**
 * The commands in the Raft log, `format version │ kind │ fields`, and their results, `refusal or 0 │ two numbers`. A
 * command carries the quota of the member that proposed it, so members agree even if their options differ.
 * Commands of version 2 require format level 3, and commands of version 3 require format level 5.
 */
import { ByteReader, readU8, readVarint, writerPool, writeU8, writeVarint } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import type { KvErrorCode } from '../errors.ts';
import type { KvRequest } from '../model.ts';
import { LARGE_TXN, LEASE_ID, REQUEST } from './request-codec.ts';

export const MAX_METADATA_BYTES: number = 16 * 1024;
export const MAX_METADATA_ITEMS = 1_024;
export const MAX_EXPIRED_LEASES = 256;
export const MAX_CHECKPOINTED_LEASES = 4_096;

export type Command = Version1Command | Version2Command | Version3Command;

type Version1Command =
  /** `tag` identifies the call that waits for more than the result's two numbers. It is 0 if there is none. */
  | { readonly type: 'request'; readonly tag: number; readonly quotaBytes: number; readonly request: KvRequest }
  /** Independent requests, which extend to the end of the command. Its result is the concatenation of theirs. */
  | { readonly type: 'batch'; readonly quotaBytes: number; readonly requests: readonly KvRequest[] }
  | { readonly type: 'compact'; readonly revision: number }
  | ({ readonly type: 'grant'; readonly quotaBytes: number } & NewLease)
  | { readonly type: 'revoke'; readonly id: bigint }
  /** It has an effect only if it enters the log in `term`, the term of the leader whose timers ran out. */
  | { readonly type: 'expire'; readonly term: number; readonly leases: readonly ExpiredLease[] }
  | { readonly type: 'metadata'; readonly name: string; readonly value: string | null }
  /** Raises the revision of a restored store, and clears its lease checkpoints. */
  | { readonly type: 'bump'; readonly by: number };

type Version2Command = ({ readonly type: 'checkpoint' } & Checkpoints) | LargeTxnCommand;

type Version3Command =
  /** A `batch` whose requests can have tags, and create implicit leases. */
  | { readonly type: 'writes'; readonly quotaBytes: number; readonly writes: readonly Write[] }
  /** Creates an implicit lease for a remote client, whose write follows as a separate request. */
  | ({ readonly type: 'implicit-grant'; readonly quotaBytes: number } & NewLease)
  /** Also sets the lease clock, with which these idle times grow from then on. */
  | ({ readonly type: 'clocked-checkpoint'; readonly clockMs: number } & Checkpoints);

export interface NewLease {
  readonly id: bigint;
  readonly ttlSeconds: number;
}

export interface Write {
  readonly tag: number;
  /** An implicit lease, which is created only if the request attaches a key to it. */
  readonly lease: NewLease | null;
  readonly request: KvRequest;
}

export interface ExpiredLease {
  readonly id: bigint;
  readonly grantIndex: number;
}

/** Sets the idle time of leases. It has an effect only in `term`, and only if `sequence` is the store's next one. */
interface Checkpoints {
  readonly term: number;
  readonly sequence: number;
  readonly leases: readonly LeaseCheckpoint[];
}

/**
 * A `request` above the default limit of operations, which every release refuses in that command. Only the member that
 * proposes it checks `maxTxnOperations`, so members agree even if their options differ.
 */
interface LargeTxnCommand {
  readonly type: 'large-txn';
  readonly tag: number;
  readonly quotaBytes: number;
  readonly request: KvRequest;
}

interface LeaseCheckpoint {
  readonly id: bigint;
  readonly grantIndex: number;
  readonly idleMs: number;
}

/** The replicated part of a command's result. The session table caches it, so it is small. */
export interface Result {
  readonly refusal: KvErrorCode | 'malformed' | 'superseded' | null;
  /** The revision after the command, or the compaction point if `refusal` is `compacted`. */
  readonly revision: number;
  /** Number of keys that a delete request removed. */
  readonly deleted: number;
}

/** The highest version that this release can apply. */
export const COMMAND_VERSION = 3;
const TEXT = f.string(MAX_METADATA_BYTES);
const EXPIRED_LEASES = f.list(f.struct<ExpiredLease>({ id: LEASE_ID, grantIndex: f.varint }), {
  maxCount: MAX_EXPIRED_LEASES,
  minItemBytes: 9,
});
const LEASE_CHECKPOINTS = f.list(f.struct<LeaseCheckpoint>({ id: LEASE_ID, grantIndex: f.varint, idleMs: f.varint }), {
  maxCount: MAX_CHECKPOINTED_LEASES,
  minItemBytes: 10,
});

const NEW_LEASE = { id: LEASE_ID, ttlSeconds: f.positive };
const CHECKPOINTS = { term: f.varint, sequence: f.positive, leases: LEASE_CHECKPOINTS };

export const WRITE: f.Plain<Write> = f.struct<Write>({
  tag: f.varint,
  lease: f.nullable(f.struct<NewLease>(NEW_LEASE)),
  request: REQUEST,
});

/** A list without a count, which extends to the end of the command. */
const listToEnd = <T>({ write, read }: f.Plain<T>): f.Plain<readonly T[]> => ({
  write(writer, items) {
    for (const item of items) write(writer, item);
  },
  read(reader, field) {
    const items: T[] = [];
    while (reader.remaining > 0) items.push(read(reader, field));
    return items;
  },
});

const VERSION_1 = f.kinds<Version1Command>('command', {
  request: {
    kind: 1,
    write(writer, { tag, quotaBytes, request }) {
      writeVarint(writer, tag);
      writeVarint(writer, quotaBytes);
      REQUEST.write(writer, request);
    },
    read: (reader) => ({
      type: 'request',
      tag: readVarint(reader, 'tag'),
      quotaBytes: readVarint(reader, 'quotaBytes'),
      request: REQUEST.read(reader, 'request'),
    }),
  },
  compact: { kind: 2, fields: { revision: f.varint } },
  grant: { kind: 3, fields: { ...NEW_LEASE, quotaBytes: f.varint } },
  revoke: { kind: 4, fields: { id: LEASE_ID } },
  expire: { kind: 5, fields: { term: f.varint, leases: EXPIRED_LEASES } },
  metadata: { kind: 6, fields: { name: TEXT, value: f.nullable(TEXT) } },
  bump: { kind: 7, fields: { by: f.positive } },
  batch: { kind: 8, fields: { quotaBytes: f.varint, requests: listToEnd(REQUEST) } },
});

const VERSION_2 = f.kinds<Version2Command>('command', {
  checkpoint: { kind: 9, fields: CHECKPOINTS },
  'large-txn': { kind: 10, fields: { tag: f.varint, quotaBytes: f.varint, request: LARGE_TXN } },
});

const VERSION_3 = f.kinds<Version3Command>('command', {
  writes: { kind: 11, fields: { quotaBytes: f.varint, writes: listToEnd(WRITE) } },
  'implicit-grant': { kind: 12, fields: { ...NEW_LEASE, quotaBytes: f.varint } },
  'clocked-checkpoint': { kind: 13, fields: { clockMs: f.varint, ...CHECKPOINTS } },
});

/** @param byteCount - An estimate of the encoded size. */
export function encodeCommand(command: Command, byteCount = 0): Uint8Array {
  const encode = <C extends Command>(kinds: f.Kinds<C>, version: number, own: C): Uint8Array =>
    f.encodeVersioned(kinds, version, { ...own, version }, byteCount);
  switch (command.type) {
    case 'writes':
    case 'implicit-grant':
    case 'clocked-checkpoint':
      return encode(VERSION_3, 3, command);
    case 'checkpoint':
    case 'large-txn':
      return encode(VERSION_2, 2, command);
    default:
      return f.encodeVersioned(VERSION_1, 1, command, byteCount);
  }
}

/** The bytes in the result are views of the input. */
export function decodeCommand(bytes: Uint8Array): Command {
  if (bytes[0] === 1) return f.decodeVersioned(VERSION_1, 1, bytes);
  if (bytes[0] === 2) return f.decodeVersioned(VERSION_2, 2, bytes);
  return f.decodeVersioned(VERSION_3, COMMAND_VERSION, bytes);
}

/** A refusal's position is its code in a result, so only append to this list. */
const REFUSALS: readonly Result['refusal'][] = [
  null,
  'malformed',
  'key-not-found',
  'compacted',
  'future-revision',
  'quota-exceeded',
  'lease-not-found',
  'lease-exists',
  'too-many-operations',
  'superseded',
];

const writerFor = /* @__PURE__ */ writerPool();

export function encodeResults(results: readonly Result[]): Uint8Array {
  const writer = writerFor();
  for (const { refusal, revision, deleted } of results) {
    writeU8(writer, REFUSALS.indexOf(refusal));
    writeVarint(writer, revision);
    writeVarint(writer, deleted);
  }
  return writer.finish();
}

export function decodeResults(bytes: Uint8Array): Result[] {
  const reader = new ByteReader(bytes);
  const results: Result[] = [];
  while (reader.remaining > 0) {
    const refusal = REFUSALS[readU8(reader, 'refusal')] ?? null;
    results.push({ refusal, revision: readVarint(reader, 'revision'), deleted: readVarint(reader, 'deleted') });
  }
  return results;
}
