/** Linearizable keys, written and deleted while nodes join and leave. `npm run sim -- quorum-moving-linearizable` */
import type { SimulateOptions, System, Workload } from '@dsys/sim';
import { quorum } from '../src/index.ts';
import { type ChangeTypes, RINGS, withChanges } from './changes.ts';
import { moveFor, moving, RUN, SMALL, SPACING, somebodyWaits, withMoves } from './cluster.ts';
import { type RegisterOp, withDeletions } from './linearizable.ts';

export { judge } from './linearizable.ts';

const ids = [...new Set(RINGS.flat())];

const registers = withDeletions as Workload<ChangeTypes, RegisterOp>;

export const system: System<ChangeTypes, RegisterOp> = {
  name: 'quorum-moving-linearizable',
  protocol: withChanges(
    quorum({ cluster: 'sim', nodes: RINGS[0]!.map((id) => ({ id })), prefixes: { '': 'linearizable' } }),
  ),
  nodes: ids,
  options: (id, { disk }) => ({ ...SMALL, incarnation: disk, seed: ids.indexOf(id) }),
  workload: withMoves({
    ...registers,
    input: (op, ref, diskOf) => (op.f === 'move' ? moveFor(op.value, ref) : registers.input(op, ref, diskOf)),
    outcome: (op, answer, machine) =>
      answer.outcome === 'changed' ? { type: 'ok' } : registers.outcome(op, answer, machine),
  }),
  monitors: [moving],
  checkAfterRecovery: somebodyWaits,
};

/** Disks are never lost, because they hold the fences. */
export const options: Omit<SimulateOptions, 'seed' | 'record'> = {
  ...RUN,
  tolerated: { spacing: SPACING },
};
