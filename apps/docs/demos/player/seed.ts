/** Chooses the next action with a seeded generator. */
import { type ProtocolTypes, pick, seededRandom } from '@dsys/core';
import type { SimAction } from '@dsys/sim';
import type { Stage } from './scene.ts';

/** How often faults occur. */
export type FaultRate = 'none' | 'some' | 'many';

const ROUTINE = ['deliver', 'flushed', 'applied', 'snapshot', 'restart'];
/** Timeouts and client requests are not faults, but they do not occur while messages are in flight. */
const QUIET = ['timeout', 'ask'];
/** The number of draws out of eight that may choose any action, including faults. */
const FAULT_DRAWS: Readonly<Record<FaultRate, number>> = { none: 0, some: 1, many: 4 };

/**
 * The name of the next action, or null if there is none. Delayed messages are skipped, and no disk is lost or
 * corrupted.
 */
export function chosenBySeed<V extends ProtocolTypes>(
  { held }: Stage<V>,
  enabled: readonly SimAction[],
  faultRate: FaultRate,
  seed: number,
): string | null {
  const random = seededRandom(seed);
  const possible = enabled.filter(
    (each) => each.type !== 'wipe' && each.type !== 'rot' && !('frame' in each && held.has(each.frame)),
  );
  const routine = possible.filter(({ type }) => ROUTINE.includes(type));
  const rest = possible.filter((each) => !routine.includes(each));
  const draw = pick(random, [0, 1, 2, 3, 4, 5, 6, 7]);
  const quiet = rest.filter(({ type }) => QUIET.includes(type));
  const disruptive = faultRate === 'none' ? quiet : [...rest, ...routine];
  // The eighth draw restarts activity, at any fault rate.
  const from = routine.length > 0 && draw < 8 - Math.max(1, FAULT_DRAWS[faultRate]) ? routine : disruptive;
  return from.length === 0 ? null : pick(random, from).id;
}
