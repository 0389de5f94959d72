import type { Codec } from '@dsys/core/format';
import type { RaftMessage } from '../message.js';
import type { RaftGroup } from '../options.js';
import type { RaftRecord } from '../storage/record.js';
import { VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

export type VersionedCodec = Codec<RaftGroup, RaftMessage, RaftRecord>;

/** The codec of this release. */
export const CODEC: VersionedCodec = { highest: VERSION, encodeMessage, decodeMessage, encodeRecords, decodeRecord };
