import { below, seededRandom, split } from '@dsys/core';
import { MOST_NUMBERS } from '../cluster-uid.js';
import type { RestartOptions } from './options.js';

/**
 * The number that this node gives its cluster if it is the first to lead it (`cluster-uid.ts`). Where a clock was handed in,
 * the run may have to be repeated: then the number comes from the seed and that clock.
 */
export function randomClusterUid({ id, clock, seed = 0 }: RestartOptions): number {
  // The driver refuses a clock that is none.
  if (typeof clock?.now !== 'function') return 1 + Math.floor(Math.random() * MOST_NUMBERS);
  return 1 + below(split(seededRandom(seed), `${id} begins at ${clock.now()}`), MOST_NUMBERS);
}
