/** Limits of format version 1. Every size is in bytes and is checked before allocation. */
import { MAX_VALUE_BYTES } from '../../codec/limits.ts';

/** The format version of this release's messages and records. */
export const VERSION = 1;
/** Maximum length of a cluster name in UTF-8. */
export const MAX_CLUSTER_BYTES = 64;
/** Maximum number of slots per message or record. */
export const MAX_SLOTS = 65_536;
/** Maximum size of an entry or a snapshot chunk. */
export const MAX_ENTRY_BYTES: number = MAX_VALUE_BYTES;
/** Maximum length of a snapshot's name or checksum. */
export const MAX_NAME_BYTES = 100;
