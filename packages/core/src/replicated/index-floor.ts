/** The indexes of a cluster stay below a later floor if it averages fewer than 100,000 calls per second. */
const INDEXES_PER_MS = 100;
/** Keeps indexes far below 2^53, whatever the clock says. */
const MAX_INDEX = 2 ** 50;

/** Returns a value for `this.index` that no cluster has reached by this wall-clock time. */
export const indexFloorAt = (wallMs: number): number =>
  Math.min(Math.max(0, Math.floor(wallMs)) * INDEXES_PER_MS, MAX_INDEX);
