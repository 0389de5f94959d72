/** `npm run sim -- two-phase` */
import type { System } from '../src/index.ts';
import type { PlainWords } from '../test/systems/plain.ts';
import { twoPhaseForgetful } from '../test/systems/two-phase.ts';

// Runs are short, because each step copies a state that keeps every transaction. A long run can take many minutes.
export { OPTIONS as options } from '../test/systems/all.ts';
export { twoPhase as system } from '../test/systems/two-phase.ts';
export const minimumActivity = { acknowledged: 60, faultKinds: 3 };
export const variants: Record<string, System<PlainWords>> = { forgetful: twoPhaseForgetful };
