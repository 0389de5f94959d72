/** `npm run sim -- register` */
import type { System } from '../src/index.ts';
import type { PlainWords } from '../test/systems/plain.ts';
import { registerWithoutOverlap } from '../test/systems/register.ts';

export { HOW_RUN as options } from '../test/systems/all.ts';
export { register as system } from '../test/systems/register.ts';
export const variants: Record<string, System<PlainWords>> = { 'without-overlap': registerWithoutOverlap };
