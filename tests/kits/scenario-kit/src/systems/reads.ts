/** Monitors and a state space for the linearizable reads of Raft and Multi-Paxos. */
import type { CoreOf, ProtocolTypes } from '@dsys/core';
import { type Monitor, named, type SimAction, type System, World } from '@dsys/sim';

const OVERLAP = 'a read starts a round while another is in flight';

/** Asserts that runs cover overlapping rounds. `roundsOf` returns a leader's unacknowledged rounds. */
export function overlapCoverage<V extends ProtocolTypes>(
  roundsOf: (core: CoreOf<V>) => readonly { readonly since: number }[],
): Monitor<V, null> {
  return {
    name: 'coverage of overlapping rounds',
    init: null,
    sometimes: [OVERLAP],
    observe(_none, event, report) {
      if (event.type !== 'stepped' || event.input?.type !== 'read') return null;
      const rounds = roundsOf(event.core);
      const isSending = event.outputs.some(({ type }) => type === 'send');
      if (isSending && rounds.length > 1 && rounds.at(-1)!.since === event.now) report.sometimes(OVERLAP);
      return null;
    },
    fingerprint: () => '',
  };
}

/** The bounds of a state space of reads. */
export interface ReadSpace<V extends ProtocolTypes, Op> {
  /** The nodes n1, n2 and n3, which vote for a candidate even if they have a leader. */
  readonly system: System<V, Op>;
  /** n1 is the leader, and n2 a follower. */
  readonly reader: 'n1' | 'n2';
  readonly reads: number;
  /** The number of times that the reader may time out. */
  readonly timeouts: number;
  readonly read: Op;
  readonly write: Op;
  inspect(core: CoreOf<V>): { readonly isLeader: boolean; readonly commitIndex: number };
}

const ASKED = 'a read is requested';
const ANSWERED = 'a read is answered';

/**
 * Returns the arguments of `worldSystem` for a space in which n1 leads, and one node serves reads. The frames between n1
 * and n2 arrive in any order, or never. In any state, one write can commit without the reader, in a single step: through
 * n1 and n3 if n2 reads, and through a new leader among n2 and n3 if n1 reads. Apart from that, n3 receives nothing.
 */
export function readSpace<V extends ProtocolTypes, Op>(space: ReadSpace<V, Op>) {
  const { system, reader, inspect } = space;
  const world = new World(
    { ...system, enforcesPeers: false, monitors: [readsAreCurrent(inspect)] },
    { recordHistory: false, fused: true, budget: {} },
  ).boot();
  type State = typeof world;
  const isLeader = (state: State, id: string): boolean => inspect(state.nodes.get(id)!.executor!.core).isLeader;
  const ask = (node: string, client: number, op: Op): SimAction => named({ type: 'ask', node, client, op });

  for (const action of world.enabled()) if (action.type === 'flushed') world.perform(action);
  for (const action of [timeout('n1'), ask('n1', 0, space.write), timeout('n1')]) {
    performAmong(world, action, ['n1', 'n2', 'n3']);
  }
  const start = { ...world.sometimes() };
  const countOf = (state: State, what: string): number => (state.sometimes()[what] ?? 0) - (start[what] ?? 0);

  function write(state: State): void {
    const quorum = reader === 'n1' ? ['n2', 'n3'] : ['n1', 'n3'];
    const leader = (): string | undefined => quorum.find((id) => isLeader(state, id));
    for (let i = 0; leader() === undefined; i++) performAmong(state, timeout(quorum[i % 2]!), quorum);
    performAmong(state, ask(leader()!, 1, space.write), quorum);
  }

  function* actions(state: State): Iterable<SimAction> {
    const [asked, answered] = [countOf(state, ASKED), countOf(state, ANSWERED)];
    if (state.violation() !== null || answered === space.reads) return;
    yield* state.enabled().filter(({ type }) => type === 'deliver');
    if (asked > answered && countOf(state, timedOut(reader)) < space.timeouts) yield timeout(reader);

    // A write after the last read cannot make that read stale.
    if (asked === space.reads) return;
    yield ask(reader, 2 + asked, space.read);
    // The write needs a separate action. It is a crash of n3, which `complete` restarts at once.
    if (state.nodes.get('n3')!.disk.boot === 1) yield named({ type: 'crash', node: 'n3', survivors: 0 });
  }

  function complete(state: State, action: SimAction): void {
    if (action.type === 'crash') {
      state.perform(named({ type: 'restart', node: 'n3' }));
      write(state);
    }
    for (const { id, to } of state.network.inOrder()) if (to === 'n3') state.network.drop(id);
  }

  return [world, { actions, complete }] as const;
}

const timeout = (node: string): SimAction => named({ type: 'timeout', node });
const timedOut = (node: string): string => `${node} times out`;

/** Performs an action, and delivers the resulting frames between these nodes. Those to other nodes are lost. */
function performAmong<V extends ProtocolTypes, Op>(world: World<V, Op>, action: SimAction, ids: string[]): void {
  const earlier = new Set(world.network.inOrder().map(({ id }) => id));
  const next = () => world.network.inOrder().find(({ id }) => !earlier.has(id));
  world.perform(action);
  for (let frame = next(); frame !== undefined; frame = next()) {
    if (ids.includes(frame.to)) {
      world.perform(named({ type: 'deliver', frame: frame.id }));
    } else {
      world.network.drop(frame.id);
    }
  }
}

interface Reads {
  /** The highest commit index on any node. */
  readonly commitIndex: number;
  /** That index at the time of each read, by the read's reference. */
  readonly required: Readonly<Record<number, number>>;
  /** The number of timeouts of each node, which limits further ones. */
  readonly timeouts: Readonly<Record<string, number>>;
}

function readsAreCurrent<V extends ProtocolTypes>(inspect: ReadSpace<V, unknown>['inspect']): Monitor<V, Reads> {
  return {
    name: 'a read sees all earlier commits',
    init: { commitIndex: 0, required: {}, timeouts: {} },
    sometimes: [ASKED, ANSWERED],
    observe(reads, event, report) {
      if (event.type !== 'stepped') return reads;
      const { node, core, input, outputs } = event;
      let { required, timeouts } = reads;

      if (input?.type === 'read') {
        report.sometimes(ASKED);
        required = { ...required, [(input as { readonly ref?: number }).ref!]: reads.commitIndex };
      } else if (input?.type === 'timeout') {
        report.sometimes(timedOut(node));
        timeouts = { ...timeouts, [node]: (timeouts[node] ?? 0) + 1 };
      }

      for (const output of outputs) {
        if (output.type !== 'answer' || required[output.ref] === undefined) continue;
        const { outcome, index } = output.answer as { readonly outcome: string; readonly index: number };
        if (outcome === 'applied') continue;
        report.sometimes(ANSWERED);
        if (outcome === 'readable' && index < required[output.ref]!) {
          report.broken(`${node} reads at index ${index}, but index ${required[output.ref]} was committed before.`);
        }
      }
      return { commitIndex: Math.max(reads.commitIndex, inspect(core).commitIndex), required, timeouts };
    },
    fingerprint: ({ required, timeouts }) => JSON.stringify([required, Object.entries(timeouts).sort()]),
  };
}
