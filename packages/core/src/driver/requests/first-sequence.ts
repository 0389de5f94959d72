/**
 * A restored or recreated log reuses session IDs, so a client that outlives its log may share a session with a new one.
 * With this many first sequence numbers, which fit in 7 bytes, their windows overlap with probability 2^-37.
 */
const FIRST_SEQUENCES = 2 ** 48;

/** Returns the `firstSequence` for a session that was just opened. */
export const randomFirstSequence = (): number => 1 + Math.floor(Math.random() * FIRST_SEQUENCES);
