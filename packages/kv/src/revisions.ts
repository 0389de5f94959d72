/**
 * A restored cluster raises its revision to this multiple of the Unix time in milliseconds. The revisions of a cluster
 * stay below a later restore's if it averages fewer than 100,000 per second.
 */
export const REVISIONS_PER_MS = 100;
