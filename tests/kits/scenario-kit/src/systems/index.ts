/** Shared parts of the simulated systems in each protocol's `sim/` folder. Nothing here may import Vitest. */
export { CUT_OFF, ms, SUSPENDS } from './faults.js';
export { hintCoverage, leasesEndFirst, slowLinkHintsIn, withLeaderDownHints } from './leader-down.js';
export { PersistentArray } from './persistent-array.js';
export { overlapCoverage, readSpace } from './reads.js';
export { randomRelease, releaseMonitor } from './releases.js';
export { systemTable } from './table.js';
