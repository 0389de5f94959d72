import type { Codec } from '@dsys/core/format';
import type { Group } from '../membership/group.ts';
import type { LogMessage } from '../message.ts';
import type { LogRecord } from '../storage/record.ts';
import { VERSION } from './limits.ts';
import { decodeMessage, encodeMessage } from './messages.ts';
import { decodeRecord, encodeRecords } from './records.ts';

export type LogCodec = Codec<Pick<Group, 'cluster'>, LogMessage, LogRecord>;

/** The codec of this release. */
export const LOG_CODEC: LogCodec = { highest: VERSION, encodeMessage, decodeMessage, encodeRecords, decodeRecord };
