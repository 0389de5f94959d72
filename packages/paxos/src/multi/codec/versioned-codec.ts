import type { Codec } from '@dsys/core/format';
import type { Group } from '../membership/group.js';
import type { LogMessage } from '../message.js';
import type { LogRecord } from '../storage/record.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

export type LogCodec = Codec<Pick<Group, 'cluster'>, LogMessage, LogRecord>;

/** The codec of this release. */
export const LOG_CODEC: LogCodec = { highest: VERSION, encodeMessage, decodeMessage, encodeRecords, decodeRecord };
