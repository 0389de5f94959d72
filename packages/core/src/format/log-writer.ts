/**
 * Identifies the protocol that wrote a log, for error messages. Logs do not name their protocol, but each has an identity
 * record, `1 │ 1 │ identity`, and the fields that follow the identity differ between the protocols.
 */
import { ByteReader, isDecodeError } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import type { StoredRecord } from '@dsys/wal';
import { IDENTITY } from './codec.ts';

/** The name of a protocol, as in `Protocol.name`. */
export type ProtocolName = 'raft' | 'paxos' | 'multi-paxos' | 'cas-paxos' | 'pbft' | 'quorum';

type Layout = readonly Pick<f.Plain<unknown>, 'read'>[];

const IDENTITY_KIND = 1;
/** The kind of a CASPaxos record that holds a count and several records. */
const CAS_BATCH_KIND = 7;
/** The kind that precedes the epoch in the version 2 records of a reconfigured PBFT cluster. */
const PBFT_EPOCH_KIND = 255;

/** Returns the fields after the identity. PBFT comes last, because any 32 bytes match its hash. */
function layouts(): ReadonlyMap<ProtocolName, Layout> {
  const text = f.string(2 << 20);
  const members = f.list(f.struct({ id: text, incarnation: f.varint, since: f.varint, address: text }), {
    maxCount: 1_000,
    minItemBytes: 5,
  });
  const ballot = f.struct({ round: f.varint, incarnation: f.varint, boot: f.varint, id: text });
  const configuration = f.struct({ voters: members, learners: members, quorums: text });

  return new Map<ProtocolName, Layout>([
    ['raft', []],
    ['paxos', [f.u32]],
    ['multi-paxos', [f.varint, f.u32, f.nullable(configuration)]],
    ['cas-paxos', [f.u32, f.varint, members, f.nullable(members), f.nullable(ballot)]],
    ['quorum', [f.u64, f.varint, f.varint, f.bool]],
    ['pbft', [f.fixedBytes(32)]],
  ]);
}

/** Returns the protocol that wrote these records, or null if none of them is a known identity record. */
export function writerOf(records: readonly StoredRecord[]): ProtocolName | null {
  const known = layouts();
  for (const { bytes } of records) {
    const [version, kind] = bytes;
    if (version === 2 && kind === PBFT_EPOCH_KIND) return 'pbft';
    if (version !== 1) continue;
    if (kind === CAS_BATCH_KIND && bytesAfter(bytes, [f.varint, f.u8, IDENTITY, ...known.get('cas-paxos')!]) > 0) {
      return 'cas-paxos';
    }
    if (kind !== IDENTITY_KIND) continue;
    for (const [protocol, layout] of known) if (bytesAfter(bytes, [IDENTITY, ...layout]) === 0) return protocol;
  }
  return null;
}

/** Reads fields after a record's version and kind. Returns the number of bytes left, or −1 if they do not match. */
function bytesAfter(bytes: Uint8Array, layout: Layout): number {
  const reader = new ByteReader(bytes.subarray(2));
  try {
    for (const { read } of layout) read(reader, '');
    return reader.remaining;
  } catch (error) {
    if (isDecodeError(error)) return -1;
    throw error;
  }
}
