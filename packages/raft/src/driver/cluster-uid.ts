import { below, seededRandom, split } from '@dsys/core';
import { MAX_CLUSTER_UID } from '../membership/cluster-uid.ts';
import type { RestartOptions } from './options.ts';

/**
 * Returns the UID that this node assigns to its cluster if it becomes the first leader. With an injected clock, the UID
 * is derived from the seed and that clock, so that the run is reproducible.
 */
export function randomClusterUid({ id, clock, seed = 0 }: RestartOptions): number {
  // The driver rejects an invalid clock later.
  if (typeof clock?.now !== 'function') return 1 + Math.floor(Math.random() * MAX_CLUSTER_UID);
  return 1 + below(split(seededRandom(seed), `${id} begins at ${clock.now()}`), MAX_CLUSTER_UID);
}
