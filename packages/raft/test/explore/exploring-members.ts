/**
 * Model checking of a cluster in the middle of a joint configuration change:
 *
 *     {n1 n2}, learners n3 and n4  ──►  {n2 n3 n4} and {n1 n2}  ──►  {n2 n3 n4}
 *
 * n1 leads term 2 and all nodes are up to date. n1 has appended the joint configuration for the target {n2 n3 n4},
 * which removes it.
 */
import { type Exploration, explore, type TransitionSystem, worldSystem } from '@dsys/check';
import { named, type SimAction, World } from '@dsys/sim';
import { membersSystem } from '../../sim/cluster.ts';
import { dropDeadLetters } from '../../sim/dead-letters.ts';
import { oneLeaderATerm } from '../../sim/elections.ts';
import { logsAgree } from '../../sim/logs.ts';
import { type MembersOp, memberOf, oneChangeAtATime } from '../../sim/members.ts';
import { stateOf } from '../../sim/variants.ts';
import type { RaftState, RaftTypes } from '../../src/index.ts';
import { BOUNDED } from './exploring.ts';

export type MembersWorld = World<RaftTypes, MembersOp>;

/** The initial state and the bounds of a search. */
export interface MembersSpace {
  /** `asked`: the joint configuration is in memory at n1. `halfway`: n3 and n4 have it on disk, and n1 has lost it in a crash. */
  readonly from: 'asked' | 'halfway';
  /** The nodes that may time out, once each. */
  readonly standing: readonly string[];
  readonly crashes: number;
  /** States in which a node has a later term are not visited. */
  readonly terms?: number;
  readonly fused?: boolean;
  /** Drops the messages that were in flight initially, which greatly reduces the state space. */
  readonly isQuiet?: boolean;
  readonly maxStates: number;
}

const NODES = ['n1', 'n2', 'n3', 'n4'];

/** Explores the space with a monotonic network, in which a sent message stays deliverable. */
export function exploreMembers({
  from,
  standing,
  crashes,
  terms = 3,
  fused = false,
  isQuiet = false,
  maxStates,
}: MembersSpace): Exploration<MembersWorld> {
  const voters = ['n1', 'n2'].map(memberOf);
  const learners = ['n3', 'n4'].map(memberOf);
  // Omit the state machine, which cannot affect the core here.
  const { machine: _none, ...system } = membersSystem({
    nodes: NODES,
    bootstrap: { voters, outgoing: null, learners },
    options: BOUNDED,
    monitors: [oneLeaderATerm, logsAgree, oneChangeAtATime],
  });
  const ask = { node: 'n1', client: 0, op: { f: 'change', voters: ['n2', 'n3', 'n4'], learners: [] } } as const;
  const budget = { timeouts: 3, crashes: crashes + (from === 'halfway' ? 1 : 0), asks: [ask] };
  const world: MembersWorld = new World(
    { ...system, enforcesPeers: false },
    {
      network: 'set',
      recordHistory: false,
      fused: fused || 'machine',
      budget,
    },
  ).boot();
  lead(world, from);
  if (isQuiet)
    for (const action of world.enabled())
      if (action.type === 'deliver' && !isNews(world, action, from))
        world.perform(named({ type: 'drop', frame: action.frame }));
  const most = crashesOf(world) + crashes;
  const pruned = worldSystem<MembersWorld, SimAction>(world, {
    complete: (after) => dropDeadLetters(after, { mayCrash: crashesOf(after) < most, lastTerm: terms }),
  });
  return explore(within(pruned, terms, standing), {
    maxStates,
    sometimes: SOMETIMES,
  });
}

/** Returns the number of crashes so far. */
function crashesOf(world: MembersWorld): number {
  let count = 0;
  for (const { disk, executor } of world.nodes.values()) count += disk.boot - (executor === null ? 0 : 1);
  return count;
}

/** Drives the simulation to the initial state of the search. */
function lead(world: MembersWorld, from: MembersSpace['from']): void {
  const done = new Set<string>();
  const perform = (which: (action: SimAction) => boolean): boolean => {
    const action = world.enabled().find((each) => !done.has(each.id) && which(each));
    if (action === undefined) return false;
    if (action.type === 'deliver') done.add(action.id);
    world.perform(action);
    return true;
  };
  const isJoint = (): boolean => stateOf(world.nodes.get('n1')!.executor!.core).configuration.outgoing !== null;
  const settle = (): void => {
    for (let left = 500; left > 0 && !isJoint(); left--)
      if (!perform(({ type }) => type === 'flushed' || type === 'applied' || type === 'deliver')) return;
  };
  settle();
  perform(({ id }) => id === 'timeout n1');
  settle();
  perform(({ id }) => id === 'timeout n1'); // A heartbeat propagates the commit index.
  settle();
  perform(({ type }) => type === 'ask');
  settle(); // All nodes store the write probe, and n1 appends the joint configuration.
  if (!isJoint()) throw new Error('n1 has not appended the joint configuration');
  if (from === 'asked') return;
  for (const id of ['n3', 'n4']) {
    perform((action) => action.type === 'deliver' && leadsTo(world, action, id));
    perform((action) => action.id === `flushed ${id}`);
  }
  perform(({ id }) => id === 'crash n1 0');
  perform(({ id }) => id === 'restart n1');
}

/** Returns whether a frame carries the joint configuration, if the search starts from its delivery. */
const isNews = (world: MembersWorld, action: SimAction, from: MembersSpace['from']): boolean =>
  from === 'asked' && NODES.some((id) => id !== 'n1' && leadsTo(world, action, id));

/** Whether this delivery brings the joint configuration to this node. */
function leadsTo(world: MembersWorld, action: SimAction, id: string): boolean {
  const fork = world.fork();
  fork.perform(action);
  const executor = fork.nodes.get(id)!.executor;
  return executor !== null && stateOf(executor.core).configuration.outgoing !== null;
}

/** Excludes actions that start a later term, and timeouts of nodes that never campaign. */
function within(
  system: TransitionSystem<MembersWorld>,
  term: number,
  standing: readonly string[],
): TransitionSystem<MembersWorld> {
  return {
    ...system,
    *next(world) {
      for (const transition of system.next(world)) {
        const [type, id] = transition.action.split(' ');
        if (type === 'timeout' && !(standing.includes(id!) && isWaiting(world, id!))) continue;
        if (statesOf(transition.state).every((state) => state.term <= term)) yield transition;
      }
    },
  };
}

const statesOf = (world: MembersWorld): Readonly<RaftState>[] =>
  [...world.nodes.values()].flatMap(({ executor }) => (executor === null ? [] : [stateOf(executor.core)]));

/** Allows election timeouts but no heartbeats, which replication does not need. */
const isWaiting = (world: MembersWorld, id: string): boolean =>
  stateOf(world.nodes.get(id)!.executor!.core).role === 'follower';

const leads = (world: MembersWorld, term: number): boolean =>
  statesOf(world).some((state) => state.role === 'leader' && state.term >= term);

const SOMETIMES = {
  'the joint configuration is committed': (world: MembersWorld) =>
    statesOf(world).some(({ configurations, commitIndex }) =>
      configurations.some(({ index, configuration }) => configuration.outgoing !== null && index <= commitIndex),
    ),
  'the joint configuration is left': (world: MembersWorld) =>
    statesOf(world).some(({ configuration: { voters, outgoing } }) => outgoing === null && voters.length === 3),
  'a later leader leads': (world: MembersWorld) => leads(world, 3),
};
