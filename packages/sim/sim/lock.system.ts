/** `npm run sim -- lock` */
import type { System } from '../src/index.ts';
import { lockByClock } from '../test/systems/lock.ts';
import type { PlainWords } from '../test/systems/plain.ts';

export { HOW_RUN as options } from '../test/systems/all.ts';
export { lock as system } from '../test/systems/lock.ts';
export const variants: Record<string, System<PlainWords>> = { 'by-clock': lockByClock };
