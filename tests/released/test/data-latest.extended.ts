/** The current code reads exactly what the latest release read from its directories, backups and runs, and continues to write. */
import { testRelease } from './data-tests-0.13.0.ts';
import { HELD_LEVELS, HELD_PBFT_VERSIONS, LATEST, RELEASED_LEVEL, RELEASED_PBFT_VERSION } from './releases.ts';

testRelease(LATEST, {
  level: RELEASED_LEVEL,
  heldLevels: HELD_LEVELS,
  pbftVersion: RELEASED_PBFT_VERSION,
  heldPbftVersions: HELD_PBFT_VERSIONS,
});
