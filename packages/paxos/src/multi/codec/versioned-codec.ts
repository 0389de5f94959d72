import type { Group } from '../group.js';
import type { LogMessage } from '../message.js';
import type { LogRecord } from '../record.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

/**
 * The codec of one release. It supports all format versions up to `highest`, and encodes each message and record in the
 * version that it specifies. Upgrade tests substitute a mock codec.
 */
export interface LogCodec {
  readonly highest: number;
  encodeMessage(of: Pick<Group, 'cluster'>, message: LogMessage): Uint8Array;
  decodeMessage(of: Pick<Group, 'cluster'>, bytes: Uint8Array): LogMessage;
  encodeRecords(records: readonly LogRecord[]): Uint8Array[];
  decodeRecord(bytes: Uint8Array): LogRecord;
}

/** The codec of this release. */
export const LOG_CODEC: LogCodec = {
  highest: VERSION,
  encodeMessage,
  decodeMessage,
  encodeRecords,
  decodeRecord,
};
