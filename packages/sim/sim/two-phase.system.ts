/** `npm run sim -- two-phase` */
import type { System } from '../src/index.js';
import type { PlainWords } from '../test/systems/plain.js';
import { twoPhaseForgetful } from '../test/systems/two-phase.js';

// Runs are short, because each step copies a state that keeps every transaction. A long run can take many minutes.
export { OPTIONS as options } from '../test/systems/all.js';
export { twoPhase as system } from '../test/systems/two-phase.js';
export const minimumActivity = { acknowledged: 60, faultKinds: 3 };
export const variants: Record<string, System<PlainWords>> = { forgetful: twoPhaseForgetful };
