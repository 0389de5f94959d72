/** Shared parts of the simulated systems in each protocol's `sim/` folder. Nothing here may import Vitest. */
export { CUT_OFF, ms, SUSPENDS } from './faults.ts';
export { hintCoverage, leasesEndFirst, slowLinkHintsIn, withLeaderDownHints } from './leader-down.ts';
export { PersistentArray } from './persistent-array.ts';
export { overlapCoverage } from './reads.ts';
export { randomRelease, releaseMonitor } from './releases.ts';
export { systemTable } from './table.ts';
