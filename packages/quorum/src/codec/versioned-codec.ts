import type { Codec } from '@dsys/core/format';
import type { Placement } from '../configuration/cluster.js';
import type { QuorumMessage } from '../message.js';
import type { QuorumRecord } from '../storage/disk-record.js';
import { TOPOLOGY_VERSION, VERSION } from './limits.js';
import { decodeMessage, encodeMessage } from './messages.js';
import { decodeRecord, encodeRecords } from './records.js';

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
