/** A simulation of two-phase commit that is short enough to run on a key press. */
import { twoPhase, twoPhaseForgetful } from '@dsys/examples/testing/two-phase-commit/two-phase.js';
import { NO_FAULTS, type Profile, type SimulationResult, simulate } from '@dsys/sim';

const profile: Profile = {
  ...NO_FAULTS,
  name: 'loss and crashes',
  lossOneIn: 5,
  crash: { everyUs: [50_000, 200_000], forUs: [10_000, 50_000] },
};

/** With the bug, the coordinator does not persist its decisions. */
export const runSeed = (seed: number, hasBug: boolean): SimulationResult =>
  simulate(hasBug ? twoPhaseForgetful : twoPhase, { seed, profile, clients: 2, maxEvents: 180 });
