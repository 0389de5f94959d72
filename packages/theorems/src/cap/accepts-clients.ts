import type { Vocabulary } from '@dsys/core';
import type { Workload } from '@dsys/sim';

/** Returns whether clients may send requests to the node. `takes` is the deprecated name of `acceptsClients`. */
export const acceptsClients = <V extends Vocabulary, Op>(workload: Workload<V, Op>, id: string): boolean =>
  (workload.acceptsClients ?? workload.takes)?.call(workload, id) !== false;
