/** Remedies for a divergence that no restart repairs, because it resets a module's variables. */

const CAUSE = 'If a command changes a module constant, give it a copy from structuredClone().';

/** For members among which no quorum agrees. */
export const STORED_CONSTANT_REMEDY: string = `${CAUSE} Keep the data directories, and follow "If no quorum agrees" in the guide "PBFT services". Calls since the last checkpoint may get other results.`;

/** For a member that a quorum has outvoted. It cannot recompute their state, so it must lag far enough to fetch it. */
export const OUTVOTED_REMEDY: string = `${CAUSE} Keep this member stopped, and follow "If one member differs from a quorum" in the guide "PBFT services".`;
