/** `npm run sim -- small-paxos`: a minimal single-decree Paxos. */
import type { System } from '../src/index.ts';
import { paxosWithoutPromise } from '../test/systems/paxos.ts';
import type { PlainWords } from '../test/systems/plain.ts';

export { HOW_RUN as options } from '../test/systems/all.ts';
export { paxos as system } from '../test/systems/paxos.ts';
export const variants: Record<string, System<PlainWords>> = { 'without-promise': paxosWithoutPromise };
