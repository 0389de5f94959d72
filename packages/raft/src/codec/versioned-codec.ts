import type { Codec } from '@dsys/core/format';
import type { RaftMessage } from '../message.ts';
import type { RaftGroup } from '../options.ts';
import type { RaftRecord } from '../storage/record.ts';
import { VERSION } from './limits.ts';
import { decodeMessage, encodeMessage } from './messages.ts';
import { decodeRecord, encodeRecords } from './records.ts';

export type VersionedCodec = Codec<RaftGroup, RaftMessage, RaftRecord>;

/** The codec of this release. */
export const CODEC: VersionedCodec = { highest: VERSION, encodeMessage, decodeMessage, encodeRecords, decodeRecord };
