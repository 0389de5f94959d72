/**
 * Detects that a restarted member has passed every call that it can have run before. Readiness does not show that, because
 * the last slots of its log run only when its peers have committed them again, possibly after a view change.
 */
import type { StateMachine } from '@dsys/core';
import { MAX_CHECKPOINTS } from './replay-verifier.ts';

/** Returns the same machine, which calls `onCaughtUp` at each checkpoint that is beyond the reach of a replay. */
export function observeCatchUp(machine: StateMachine, onCaughtUp: () => void): StateMachine {
  let checkpoints = 0;
  return {
    ...machine,
    snapshot() {
      checkpoints++;
      if (checkpoints > MAX_CHECKPOINTS) onCaughtUp();
      return machine.snapshot();
    },
  };
}
