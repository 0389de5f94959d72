/** Limits of format version 1. Decoders check them before allocating. Sizes are in bytes. */
import { MAX_ID_BYTES } from '@dsys/transport';

export { MAX_ID_BYTES };

/** The version of messages and records that this release writes and reads. */
export const VERSION = 1;
/** Maximum length of a cluster name, in UTF-8. */
export const MAX_CLUSTER_BYTES = 64;
/** Maximum length of a member's address, in UTF-8. */
export const MAX_ADDRESS_BYTES = 255;
/** Maximum number of members in each list: voters, outgoing voters and learners. */
export const MAX_MEMBERS = 1024;
/** Maximum number of entries per message or record. */
export const MAX_ENTRIES = 65_536;
/** Maximum size of an entry or a snapshot chunk. */
export const MAX_ENTRY_BYTES: number = 16 << 20;
/** Maximum length of a snapshot name or checksum. */
export const MAX_NAME_BYTES = 100;
