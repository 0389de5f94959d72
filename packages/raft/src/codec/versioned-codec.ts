import type { RaftMessage } from '../message.js';
import type { RaftGroup } from '../options.js';
import type { RaftRecord } from '../record.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

/**
 * The codec of one release. It supports all format versions up to `highest`, and encodes each message and record in the
 * version that the value specifies. Upgrade tests run clusters whose nodes differ only in their codec.
 */
export interface VersionedCodec {
  readonly highest: number;
  encodeMessage(group: RaftGroup, message: RaftMessage): Uint8Array;
  decodeMessage(group: RaftGroup, bytes: Uint8Array): RaftMessage;
  encodeRecords(records: readonly RaftRecord[]): Uint8Array[];
  decodeRecord(bytes: Uint8Array): RaftRecord;
}

/** The codec of this release. */
export const CODEC: VersionedCodec = { highest: VERSION, encodeMessage, decodeMessage, encodeRecords, decodeRecord };
