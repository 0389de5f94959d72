/** Limits of format version 1. Every size is in bytes and is checked before allocation. */

/** The format version of this release's messages and records. */
export const VERSION = 1;
/**
 * Maximum ballot round. At one ballot per millisecond, reaching it takes 8,900 years. Proposers count up from the
 * highest round they have seen, so accepting a round near 2^53 would leave no usable rounds.
 */
export const MAX_ROUND: number = 2 ** 48;
/** Maximum length of an instance name in UTF-8. */
export const MAX_NAME_BYTES = 64;
/** Maximum size of a value. */
export const MAX_VALUE_BYTES: number = 16 << 20;
/** Maximum length of each list of acceptors, proposers and learners. */
export const MAX_NODES = 1_000;
