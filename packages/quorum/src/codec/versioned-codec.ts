import type { Placement } from '../cluster.js';
import type { QuorumRecord } from '../disk-record.js';
import type { QuorumMessage } from '../message.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

/**
 * The codec of one release. It reads all format versions up to `highest`, and encodes each message or record in the
 * version that it specifies.
 */
export interface VersionedCodec {
  readonly highest: number;
  encodeMessage(of: Placement, message: QuorumMessage): Uint8Array;
  decodeMessage(of: Placement, bytes: Uint8Array): QuorumMessage;
  encodeRecords(records: readonly QuorumRecord[]): Uint8Array[];
  decodeRecord(bytes: Uint8Array): QuorumRecord;
}

/** The codec of this release. */
export const CODEC: VersionedCodec = {
  highest: VERSION,
  encodeMessage,
  decodeMessage,
  encodeRecords,
  decodeRecord,
};
