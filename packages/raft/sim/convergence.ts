import type { SimNode, System, World } from '@dsys/sim';
import type { RaftState, RaftTypes } from '../src/index.ts';
import { configurationAt } from '../src/membership/membership.ts';
import { isQuorum } from './quorums.ts';
import { stateOf } from './variants.ts';
import type { Op } from './workload.ts';

/** Clients keep sending requests, so followers may lag by this many entries. */
const MAX_LAG = 32;

/**
 * Checks convergence after the fault-free phase: a majority is running, and all running nodes follow one leader and
 * have its entries. Returns the first violation, or null.
 */
export const checkConverged: NonNullable<System<RaftTypes, Op>['checkAfterRecovery']> = (
  world: World<RaftTypes, Op>,
) => {
  const nodes = [...world.nodes.values()].filter((node) => node.executor !== null && node.isUp);
  if (2 * nodes.length <= world.nodes.size) return `Only ${nodes.map(({ id }) => id).join(' and ')} run.`;
  const states = nodes.map((node) => stateOf(node.executor!.core));
  const leaders = states.filter(({ role }) => role === 'leader');
  if (leaders.length !== 1) return `${leaders.length} nodes lead: ${states.map(shown).join('; ')}.`;
  const leader = leaders[0]!;
  if (leader.commitIndex < leader.termStartIndex) return `${leader.id} leads, and has committed nothing.`;
  for (const state of states) {
    if (state.term !== leader.term || state.leader !== leader.id)
      return `${state.id} does not follow ${leader.id}: ${states.map(shown).join('; ')}.`;
    const end = Math.min(state.log.lastIndex, leader.log.lastIndex);
    if (end >= state.log.baseIndex && end >= leader.log.baseIndex && state.log.termAt(end) !== leader.log.termAt(end))
      return `${state.id} and ${leader.id} have different entries at ${end}.`;
    if (state.recovery !== null) return `${state.id} is still recovering from corruption.`;
    if ((leader.progress.get(state.id)?.doubt ?? null) !== null)
      return `${leader.id} still treats ${state.id} as recovering.`;
    if (state.appliedIndex < leader.commitIndex - MAX_LAG)
      return `${state.id} is behind: ${states.map(shown).join('; ')}.`;
  }
  for (const node of nodes)
    for (const other of nodes) {
      const [a, b] = [node, other].map(({ executor }) => stateOf(executor!.core).appliedIndex);
      if (a === b && node.work === null && other.work === null)
        if (node.machine.fingerprint() !== other.machine.fingerprint())
          return `${node.id} and ${other.id} have applied ${a} entries, and differ.`;
    }
  return null;
};

/**
 * Checks convergence when some nodes are unavailable. The remaining nodes must converge if they are a quorum of every
 * configuration that may be in effect.
 */
export function amongAvailable<Op>(
  stay: (node: SimNode<RaftTypes>) => boolean,
  checkAfterRecovery: NonNullable<System<RaftTypes, Op>['checkAfterRecovery']>,
): NonNullable<System<RaftTypes, Op>['checkAfterRecovery']> {
  return (world) => {
    const nodes = new Map([...world.nodes].filter(([, node]) => stay(node)));
    for (const { executor } of nodes.values()) {
      if (executor === null) continue;
      const s = stateOf(executor.core) as RaftState;
      const { index } = configurationAt(s, s.commitIndex);
      const possible = s.configurations.filter((each) => each.index >= index);
      if (!possible.every(({ configuration }) => isQuorum(configuration, (id) => nodes.has(id)))) return null;
    }
    return checkAfterRecovery({ nodes } as unknown as typeof world);
  };
}

const shown = ({ id, role, term, leader, log, commitIndex, appliedIndex }: RaftState): string =>
  `${id} ${role} of term ${term}, leader ${leader}, log ..${log.lastIndex}, committed ${commitIndex}, applied ${appliedIndex}`;
