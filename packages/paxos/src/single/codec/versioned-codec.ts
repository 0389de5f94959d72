import type { Codec } from '@dsys/core/format';
import { VERSION } from '../../codec/limits.ts';
import type { Instance } from '../../instance.ts';
import type { PaxosMessage } from '../message.ts';
import type { PaxosRecord } from '../record.ts';
import { decodeMessage, encodeMessage } from './messages.ts';
import { decodeRecord, encodeRecords } from './records.ts';

export type VersionedCodec = Codec<Instance, PaxosMessage, PaxosRecord>;

/** The codec of this release. */
export const CODEC: VersionedCodec = { highest: VERSION, encodeMessage, decodeMessage, encodeRecords, decodeRecord };
