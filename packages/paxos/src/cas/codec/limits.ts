/** Limits of format version 1. Every size is in bytes and is checked before allocation. */
import { MAX_VALUE_BYTES } from '../../codec/limits.ts';

/** The format version of this release's messages and records. */
export const VERSION = 1;
/** Maximum length of a cluster name in UTF-8. */
export const MAX_CLUSTER_BYTES = 64;
/** Maximum length of a key in UTF-8. */
export const MAX_KEY_BYTES = 1_024;
/** Maximum length of a change function's name. */
export const MAX_NAME_BYTES = 64;
/** Maximum size of an argument: the two values of `compareAndSet` plus framing. */
export const MAX_ARGUMENT_BYTES: number = 2 * MAX_VALUE_BYTES + 16;
/** Maximum number of parts per message. */
export const MAX_PARTS = 65_536;
/** Maximum number of records per write. Each key needs at most a vote and a promise. */
export const MAX_RECORDS: number = 1 << 24;
/**
 * Maximum overhead per value in a frame or record: a key, and ballots with IDs of up to 255 bytes. If a promise
 * exceeded the frame limit, its key could never be changed again.
 */
export const OVERHEAD_BYTES = 8_000;
