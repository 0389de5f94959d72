import type { Codec } from '@dsys/core/format';
import type { Placement } from '../configuration/cluster.ts';
import type { QuorumMessage } from '../message.ts';
import type { QuorumRecord } from '../storage/disk-record.ts';
import { TOPOLOGY_VERSION, VERSION } from './limits.ts';
import { decodeMessage, encodeMessage } from './messages.ts';
import { decodeRecord, encodeRecords } from './records.ts';

export type VersionedCodec = Codec<Placement, QuorumMessage, QuorumRecord>;

/** The codec of this release. */
export const CODEC: VersionedCodec = {
  highest: TOPOLOGY_VERSION,
  encodeMessage,
  decodeMessage,
  encodeRecords,
  decodeRecord,
};

/** The codec of a node that behaves like a release with only format version 1. */
export const FIRST_CODEC: VersionedCodec = { ...CODEC, highest: VERSION };
