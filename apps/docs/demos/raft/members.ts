/** The displayed members. Spare nodes are hidden until a membership change adds them. */
import type { Configuration, RaftState, RaftTypes } from '@dsys/raft';
import type { System } from '@dsys/sim';
import { plural } from '../kit/format.ts';
import { listed } from '../player/acts.ts';
import type { Stage } from '../player/scene.ts';
import type { Op } from './system.ts';

/** By ids. */
export interface Target {
  readonly voters: readonly string[];
  readonly learners: readonly string[];
}

/** The number of nodes in each cluster that run on empty disks, and wait to be added. */
export const SPARES = 3;

/** Whether this node is an initial member. */
export const isInitialMember = ({ nodes }: Pick<System<RaftTypes>, 'nodes'>, id: string): boolean =>
  nodes.indexOf(id) < nodes.length - SPARES;

const idsOf = (members: Configuration['voters']): string[] => members.map(({ id }) => id);

/** The configuration's members. For a joint configuration, the incoming members. */
export const targetOf = ({ voters, learners }: Configuration): Target => ({
  voters: idsOf(voters),
  learners: idsOf(learners),
});

/** The first members, and whom a client has named since. */
export function isKnown({ world }: Stage<RaftTypes>, id: string): boolean {
  return (
    isInitialMember(world.system, id) ||
    world
      .history()
      .some(({ type, f, value }) => type === 'invoke' && f === 'change' && (value as string[][]).flat().includes(id))
  );
}

/** The role of a node without a vote, by its own log; null for a voter. */
export function nonVoterRole({ id, configuration }: Readonly<RaftState>): string | null {
  const { voters, outgoing, learners } = configuration;
  if ([...voters, ...(outgoing ?? [])].some((each) => each.id === id)) return null;
  return learners.some((each) => each.id === id) ? 'learner' : 'not a member';
}

/** The answer to a client whose change has led to these voters. */
export const changedTo = (voters: readonly string[]): string => `${listed(voters)} decide`;

/** The voters and the learners, in a clause. */
export function configurationText({ voters, outgoing, learners }: Configuration): string {
  const majority = outgoing === null ? '' : `a majority of ${listed(idsOf(outgoing))}, and one of `;
  const learning =
    learners.length === 0 ? '' : `, ${listed(idsOf(learners))} ${plural(learners.length, 'learns', 'learn')}`;
  return `${majority}${listed(idsOf(voters))} ${outgoing === null ? plural(voters.length, 'decides', 'decide') : 'decide'}${learning}`;
}

/** The same for a table: `n1 n2 n3 + n4 n5 n6` where a majority of each decides. */
export function configurationList({ voters, outgoing, learners }: Configuration): string {
  const halves = outgoing === null ? [voters] : [outgoing, voters];
  const learning = learners.length === 0 ? '' : `, learning ${idsOf(learners).join(' ')}`;
  return `${halves.map((half) => idsOf(half).join(' ')).join(' + ')}${learning}`;
}

/** A client's request about members, as an order; null for other requests. */
export function memberRequest(op: Op): string | null {
  if (typeof op !== 'object' || op === null) return null;
  if ('transfer' in op) return `transfer leadership to ${op.transfer}`;
  if (!('voters' in op)) return null;
  const { voters, learners } = op;
  return `${listed(voters)} shall decide${learners.length === 0 ? '' : `, and ${listed(learners)} learn`}`;
}

/** A change that is offered by name. */
export interface Offer {
  readonly title: string;
  readonly target: Target;
}

/** The available changes: add one, remove one, replace one or replace all. `pool` lists all nodes in order. */
export function offersOf(configuration: Configuration, pool: readonly string[]): Offer[] {
  const { voters, learners } = targetOf(configuration);
  const spare = pool.filter((id) => !voters.includes(id));
  const [next] = [...learners, ...spare];
  const last = voters.at(-1)!;
  const sorted = (ids: readonly string[]): string[] => pool.filter((id) => ids.includes(id));
  const to = (title: string, ids: readonly string[]): Offer => ({
    title,
    target: { voters: sorted(ids), learners: learners.filter((id) => !ids.includes(id)) },
  });
  return [
    ...(next === undefined ? [] : [to(`Add ${next}`, [...voters, next])]),
    ...(voters.length < 2 ? [] : [to(`Remove ${last}`, voters.slice(0, -1))]),
    ...(next === undefined ? [] : [to(`Replace ${last} by ${next}`, [...voters.slice(0, -1), next])]),
    ...(spare.length < voters.length || voters.length < 2
      ? []
      : [to(`Replace all by ${listed(spare.slice(0, voters.length))}`, spare.slice(0, voters.length))]),
  ];
}
