import type { CheckedGroup } from '../group.js';
import type { CasMessage } from '../message.js';
import type { CasRecord } from '../record.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecords, encodeRecords } from './records.js';

/**
 * The codec of one release. It supports all format versions up to `highest`, and encodes each message and write in the
 * version that it specifies.
 */
export interface CasCodec {
  readonly highest: number;
  encodeMessage(of: CheckedGroup, message: CasMessage): Uint8Array;
  decodeMessage(of: CheckedGroup, bytes: Uint8Array): CasMessage;
  encodeRecords(records: readonly CasRecord[]): Uint8Array[];
  decodeRecords(bytes: Uint8Array): readonly CasRecord[];
}

/** The codec of this release. */
export const CAS_CODEC: CasCodec = {
  highest: VERSION,
  encodeMessage,
  decodeMessage,
  encodeRecords,
  decodeRecords,
};
