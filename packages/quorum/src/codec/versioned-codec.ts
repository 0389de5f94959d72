import type { Placement } from '../cluster.js';
import type { QuorumRecord } from '../disk-record.js';
import type { QuorumMessage } from '../message.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

/** The bytes that a release reads and writes: all versions up to its highest, each message and record in the version that it names. */
export interface Spelling {
  readonly highest: number;
  encodeMessage(of: Placement, message: QuorumMessage): Uint8Array;
  decodeMessage(of: Placement, bytes: Uint8Array): QuorumMessage;
  encodeRecords(records: readonly QuorumRecord[]): Uint8Array[];
  decodeRecord(bytes: Uint8Array): QuorumRecord;
}

/** The spelling of this release. */
export const SPELLING: Spelling = {
  highest: VERSION,
  encodeMessage,
  decodeMessage,
  encodeRecords,
  decodeRecord,
};
