import type { RaftMessage } from '../message.js';
import type { RaftGroup } from '../options.js';
import type { RaftRecord } from '../record.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

/**
 * The bytes that a release reads and writes: all versions up to its highest, each message and record in the version
 * that it names. A cluster whose nodes differ in this alone tests upgrades before there is anything to upgrade to.
 */
export interface Spelling {
  readonly highest: number;
  encodeMessage(group: RaftGroup, message: RaftMessage): Uint8Array;
  decodeMessage(group: RaftGroup, bytes: Uint8Array): RaftMessage;
  encodeRecords(records: readonly RaftRecord[]): Uint8Array[];
  decodeRecord(bytes: Uint8Array): RaftRecord;
}

/** The spelling of this release. */
export const SPELLING: Spelling = { highest: VERSION, encodeMessage, decodeMessage, encodeRecords, decodeRecord };
