/** Counters and sets that change while nodes join and leave. `npm run sim -- quorum-moving-merging` */
import type { System, Workload } from '@dsys/sim';
import { quorum } from '../src/index.ts';
import { type ChangeTypes, RINGS, withChanges } from './changes.ts';
import { moveFor, moving, replicasDiffer, SMALL, somebodyWaits, withMoves } from './cluster.ts';
import { miscounted, misplaced, type Part, prefixes, workload } from './quorum-merging.system.ts';

export { options } from './quorum-merging.system.ts';

const ids = [...new Set(RINGS.flat())];
const parts = workload as Workload<ChangeTypes, Part>;

export const system: System<ChangeTypes, Part> = {
  name: 'quorum-moving-merging',
  protocol: withChanges(quorum({ cluster: 'sim', nodes: RINGS[0]!.map((id) => ({ id })), prefixes: prefixes! })),
  nodes: ids,
  options: (id, { disk }) => ({ ...SMALL, incarnation: disk, seed: ids.indexOf(id) }),
  workload: withMoves({
    ...parts,
    input: (op, ref, diskOf) => (op.f === 'move' ? moveFor(op.value, ref) : parts.input(op, ref, diskOf)),
    outcome: (op, answer, machine) =>
      answer.outcome === 'changed' ? { type: 'ok' } : parts.outcome(op, answer, machine),
  }),
  monitors: [moving],
  checkAfterRecovery: (world) => somebodyWaits(world) ?? replicasDiffer(world) ?? miscounted(world) ?? misplaced(world),
};
