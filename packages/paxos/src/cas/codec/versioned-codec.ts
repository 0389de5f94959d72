import type { Codec } from '@dsys/core/format';
import type { CheckedGroup } from '../group.ts';
import type { CasMessage } from '../message.ts';
import type { CasRecord } from '../record.ts';
import { VERSION } from './limits.ts';
import { decodeMessage, encodeMessage } from './messages.ts';
import { decodeRecords, encodeRecords } from './records.ts';

export type CasCodec = Codec<CheckedGroup, CasMessage, CasRecord, readonly CasRecord[]>;

/** The codec of this release. */
export const CAS_CODEC: CasCodec = {
  highest: VERSION,
  encodeMessage,
  decodeMessage,
  encodeRecords,
  decodeRecord: decodeRecords,
};
