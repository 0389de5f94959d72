/**
 * Exhaustive model checking of small clusters, with these reductions:
 *
 * - The network is monotonic, which covers loss and duplication at no cost. Frames that can no longer have an effect
 *   are pruned.
 * - Node names are ignored (symmetry reduction, `../../sim/symmetry.ts`).
 * - A crashed node restarts in the same step. A node that is down behaves like one that receives nothing, and a restart
 *   depends only on the disk and sends nothing.
 * - Only leaders receive proposals. Commands come in a fixed order, because no core inspects them.
 * - State machines apply instantly. A core waits for them only for reads and snapshots, which are not used here.
 *
 * The model has fixed timeouts and no reads (see `reads.extended.ts`), sessions or snapshots. It has no pre-vote
 * or check-quorum, which are meaningless without a shared clock. A node that is waiting for its term to become durable
 * does not time out, because it would only reset its timer.
 */
import { type Exploration, explore, type TransitionSystem, worldSystem } from '@dsys/check';
import type { Protocol } from '@dsys/core';
import { type Monitor, named, type SimAction, World } from '@dsys/sim';
import { raftSystem } from '../../sim/cluster.ts';
import { dropDeadLetters } from '../../sim/dead-letters.ts';
import { oneLeaderATerm } from '../../sim/elections.ts';
import { logsAgree } from '../../sim/logs.ts';
import { symmetricFingerprint } from '../../sim/symmetry.ts';
import { stateOf } from '../../sim/variants.ts';
import type { Op } from '../../sim/workload.ts';
import type { RaftOptions, RaftState, RaftTypes } from '../../src/index.ts';

/** The bounds of a state space. */
export interface Space {
  readonly nodes: number;
  /** The number of terms after the bootstrap in which any node may start an election. */
  readonly terms: number;
  /** The number of commands, proposed on any leader. */
  readonly entries: number;
  readonly crashes?: number;
  /** Heartbeats per leader term. The default is 0, because replication does not need them. */
  readonly heartbeats?: number;
  /** Makes flushes instant. The space is smaller, but messages that are sent before they are durable go undetected. */
  readonly fused?: boolean;
  readonly protocol?: Protocol<RaftTypes>;
  /** Drives the bootstrapped cluster to the initial state. In-flight messages are then dropped. */
  readonly after?: (world: RaftWorld) => void;
  /** Sends one entry per message. */
  readonly oneByOne?: boolean;
  /** Disables frame pruning. There are far more states, but the same node states. */
  readonly keepsDeadLetters?: boolean;
  /** Disables symmetry reduction. */
  readonly keepsNames?: boolean;
  /** Keeps all states for inspection. */
  readonly keepGraph?: boolean;
  /** Lets the first leader assign a cluster UID, as `RaftNode` does. */
  readonly hasUid?: boolean;
  readonly maxStates: number;
}

export type RaftWorld = World<RaftTypes, Op>;

/** Options without randomness, pre-vote or extra timers, under which all entries fit in one message. */
export const BOUNDED: Partial<RaftOptions> = {
  electionTimeoutMs: { min: 200, max: 200 },
  heartbeatMs: 50,
  commitAnnounceMs: 50,
  preVote: false,
  checkQuorum: false,
  snapshotAfterBytes: null,
  hungDiskMs: 1_000_000_000,
  maxDiskBackoffMs: 0,
  appendBytes: 10_000,
  windowBytes: 10_000,
  uncommittedBytes: 10_000,
};

/** Explores a state space exhaustively. */
export function exploreSpace(space: Space): Exploration<RaftWorld> {
  const { nodes, crashes = 0, fused = false, protocol, after, oneByOne = false, maxStates } = space;
  // Omit the state machine, which cannot affect the core here. The monitors check the applied entries.
  const { machine: _none, ...system } = raftSystem({
    nodes,
    ...(protocol !== undefined && { protocol }),
    options: { ...BOUNDED, ...(oneByOne && { appendBytes: 1 }) },
    optionsOf: (id) => ({ initialClusterUid: space.hasUid ? 1_000 + id.charCodeAt(1) : null }),
    monitors: [oneLeaderATerm, logsAgree, asked, happens],
  });
  const world: RaftWorld = new World(
    { ...system, enforcesPeers: false },
    {
      network: 'set',
      recordHistory: false,
      fused: fused || 'machine',
      budget: { crashes },
    },
  ).boot();
  for (const action of world.enabled()) if (action.type === 'flushed') world.perform(action); // The bootstrap is on all disks.
  after?.(world);
  return explore(cluster(world, space), {
    maxStates,
    keepGraph: space.keepGraph ?? false,
    sometimes: SOMETIMES,
    ...(space.keepsNames !== true && { symmetry: symmetricFingerprint }),
  });
}

function cluster(initial: RaftWorld, space: Space): TransitionSystem<RaftWorld> {
  const { crashes = 0 } = space;
  const lastTerm = Math.max(...statesOf(initial).map(({ term }) => term)) + space.terms;
  return worldSystem<RaftWorld, SimAction>(initial, {
    actions: (world) => [
      ...world
        .enabled()
        .filter((action) => action.type !== 'timeout' || mayTimeOut(world, action.node, lastTerm, space)),
      ...asks(world, space),
    ],
    complete(world, action) {
      if (action.type === 'crash') world.perform(named({ type: 'restart', node: action.node }));
      if (space.keepsDeadLetters !== true) dropDeadLetters(world, { mayCrash: crashesOf(world) < crashes, lastTerm });
    },
  });
}

/** Allows elections and heartbeats within the bounds. A node whose term is not durable yet never campaigns. */
function mayTimeOut(world: RaftWorld, id: string, lastTerm: number, { heartbeats = 0 }: Space): boolean {
  const { role, term, round, inFlight, durable } = stateOf(world.nodes.get(id)!.executor!.core);
  if (role === 'leader') return round <= heartbeats;
  return term < lastTerm && inFlight.every((each) => each.term === durable.term);
}

/** Returns an action that proposes the next command, for each leader. */
function asks(world: RaftWorld, { entries }: Space): SimAction[] {
  const count = world.sometimes()[ASKED] ?? 0;
  if (count >= entries || world.violation() !== null) return [];
  const op = { f: 'write', key: 0, value: count + 1 } as const;
  return statesOf(world)
    .filter(({ role }) => role === 'leader')
    .map(({ id }) => named({ type: 'ask', node: id, client: count, op }));
}

/** Returns the number of crashes so far. */
function crashesOf(world: RaftWorld): number {
  let count = 0;
  for (const { disk } of world.nodes.values()) count += disk.boot - 1;
  return count;
}

export const statesOf = (world: RaftWorld): Readonly<RaftState>[] =>
  [...world.nodes.values()].flatMap(({ executor }) => (executor === null ? [] : [stateOf(executor.core)]));

/** Returns the fingerprint of the nodes, without in-flight messages. */
const nodesOf = (world: RaftWorld): string =>
  [...world.nodes.values()].map((node) => node.fingerprint(world.now)).join('\n');

/** Returns the fingerprints of all states of an exploration that kept its graph. */
export const textsOf = ({ graph }: Exploration<RaftWorld>, textOf: (world: RaftWorld) => string): Set<string> =>
  new Set(graph!.states.map(textOf));

/** Explores the space with and without frame pruning. The reachable node states must be the same. */
export function withDeadLetters(space: Space): Record<'few' | 'all', { states: number; texts: Set<string> }> {
  const visit = (keepsDeadLetters: boolean) => {
    const found = exploreSpace({ ...space, keepsNames: true, keepGraph: true, keepsDeadLetters });
    if (!found.isComplete) throw new Error(`the space has more than ${space.maxStates} states`);
    return { states: found.states, texts: textsOf(found, nodesOf) };
  };
  return { few: visit(false), all: visit(true) };
}

const ASKED = 'a command is asked for';

/** Counts proposals. The count is part of the state, because it determines whether another can follow. */
const asked: Monitor<RaftTypes, number> = {
  name: 'commands',
  init: 0,
  observe(count, event, report) {
    if (event.type !== 'asked') return count;
    report.sometimes(ASKED);
    return count + 1;
  },
  fingerprint: String,
  sometimes: [ASKED],
};

/** Records coverage of transient events, which are not visible in any single state. */
const happens: Monitor<RaftTypes, null> = {
  name: 'what happens',
  init: null,
  observe(_none, event, report) {
    if (event.type !== 'stepped') return null;
    const { input, outputs, core } = event;
    for (const output of outputs)
      if (output.type === 'persist' && output.writes.some(({ type }) => type === 'truncate'))
        report.sometimes(TRUNCATED);
    if (input?.type === 'receive' && input.message.type === 'appendEntriesResult') {
      const { role, term } = stateOf(core);
      if (role === 'leader' && term === input.message.term && input.message.round > 1) report.sometimes(HEARD);
    }
    return null;
  },
  fingerprint: () => '',
  sometimes: ['a log is truncated', 'a heartbeat is answered'],
};

const TRUNCATED = 'a log is truncated';
const HEARD = 'a heartbeat is answered';

const SOMETIMES = {
  'a node leads': (world: RaftWorld) => statesOf(world).some(({ role }) => role === 'leader'),
  'two nodes stand in one term': (world: RaftWorld) =>
    statesOf(world).some(
      (one) =>
        one.role === 'candidate' &&
        statesOf(world).some(({ id, term, votedFor }) => id !== one.id && id === votedFor && term === one.term),
    ),
  'two lead, in different terms': (world: RaftWorld) =>
    statesOf(world).filter(({ role }) => role === 'leader').length > 1,
  'a command is committed': (world: RaftWorld) => hasCommitted(world),
  'a node has come back': (world: RaftWorld) => [...world.nodes.values()].some(({ disk }) => disk.boot > 1),
};

/** A command follows the configuration at index 1 and the leader's first entry. */
const hasCommitted = (world: RaftWorld): boolean =>
  statesOf(world).some(({ log, commitIndex }) =>
    log.slice(log.firstIndex, commitIndex).some(({ kind }) => kind === 'command'),
  );
