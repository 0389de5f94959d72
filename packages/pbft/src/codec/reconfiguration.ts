/** Encodings of configuration changes and their certificates, introduced in format version 2. */
import { ByteReader, ByteWriter, readFixedBytes, writeFixedBytes } from '@dsys/codec';
import * as f from '@dsys/codec/schema';
import { MAX_ID_BYTES } from '@dsys/transport';
import { hexToBytes } from '@noble/hashes/utils.js';
import type { CheckedChange, CheckpointId, Transition } from '../reconfiguration/types.ts';
import { DIGEST, SEQUENCE } from './fields.ts';
import { MAX_CHANGED_CLIENTS, MAX_CLIENT_BYTES, MAX_EPOCH, MAX_REPLICAS, SIGNATURE_BYTES } from './limits.ts';

const hex = (byteCount: number): f.Plain<string> => ({
  write: (writer, text) => writeFixedBytes(writer, hexToBytes(text), byteCount),
  read: (reader, field) => readFixedBytes(reader, field, byteCount).toHex(),
});

const PUBLIC_KEY = hex(32);
const ID = f.string(MAX_ID_BYTES);
const CLIENT = f.checked(f.string(MAX_CLIENT_BYTES), (name) => name !== '', 'the name of a client');
const CLIENTS = { maxCount: MAX_CHANGED_CLIENTS, minItemBytes: 2 };

export const EPOCH: f.Plain<number> = f.upTo(MAX_EPOCH);

export const CHANGE: f.Plain<CheckedChange> = f.struct<CheckedChange>({
  replaceReplica: f.nullable(
    f.struct<NonNullable<CheckedChange['replaceReplica']>>({ id: ID, newId: ID, publicKey: PUBLIC_KEY }),
  ),
  addClients: f.list(f.struct<CheckedChange['addClients'][number]>({ name: CLIENT, publicKey: PUBLIC_KEY }), CLIENTS),
  removeClients: f.list(CLIENT, CLIENTS),
});

export const CHECKPOINT_ID: f.Plain<CheckpointId> = f.struct<CheckpointId>({
  sequence: SEQUENCE,
  bytes: f.varint,
  digest: DIGEST,
});

const SIGNATURES = f.ascending(
  f.list(f.struct<Transition['signatures'][number]>({ replica: f.u8, signature: hex(SIGNATURE_BYTES) }), {
    maxCount: MAX_REPLICAS,
    minItemBytes: 1 + SIGNATURE_BYTES,
  }),
  ({ replica }) => replica,
  'each replica once, in ascending order',
);

export const TRANSITION: f.Plain<Transition> = f.struct<Transition>({
  epoch: EPOCH,
  change: CHANGE,
  checkpoint: CHECKPOINT_ID,
  signatures: SIGNATURES,
});

/** The operation of a reconfiguration request: a change and the signatures of its approvals. */
export type ApprovedChange = Pick<Transition, 'change' | 'signatures'>;

export const APPROVED_CHANGE: f.Plain<ApprovedChange> = f.struct<ApprovedChange>({
  change: CHANGE,
  signatures: SIGNATURES,
});

/** Encodes one value. */
export function encodeAs<T>({ write }: f.Plain<T>, value: T): Uint8Array {
  const writer = new ByteWriter();
  write(writer, value);
  return writer.finish();
}

/** Decodes the output of `encodeAs`. Throws `DecodeError`. */
export function decodeAs<T>({ read }: f.Plain<T>, bytes: Uint8Array): T {
  const reader = new ByteReader(bytes);
  const value = read(reader, '');
  reader.end();
  return value;
}
