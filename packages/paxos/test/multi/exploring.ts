/**
 * Multi-Paxos state spaces for model checking. Sent frames stay in the network, which models loss, duplication and
 * reordering. Frames that can no longer have an effect are removed. Writes are instantaneous.
 *
 * Nodes share no clock. A node therefore promises to a candidate even after hearing from a leader, or there would never
 * be a second ballot. Timers fire only to start a ballot.
 */
import { type Exploration, explore, worldSystem } from '@dsys/check';
import type { CoreOf, Protocol } from '@dsys/core';
import { type Frame, type Monitor, named, type SimAction, World } from '@dsys/sim';
import { membersSystem } from '../../sim/multi-cluster.ts';
import { stateOf } from '../../sim/multi-disks.ts';
import { slotsAgree } from '../../sim/multi-logs.ts';
import { INITIAL_MEMBERS, type MembersOp, membersAgree } from '../../sim/multi-members.ts';
import {
  compareBallots,
  type LogMessage,
  type LogState,
  type MultiPaxosCore,
  type MultiPaxosTypes,
  type SlotEntry,
} from '../../src/index.ts';

export type LogWorld = World<MultiPaxosTypes, MembersOp>;

/** The bounds of a state space. */
export interface Space {
  readonly ballots: number;
  /** Number of commands, which any leader can receive. */
  readonly commands: number;
  /** If set, the first command is a reconfiguration to these voters that takes effect in the next slot. */
  readonly voters?: readonly string[];
  /** Injects a bug into the core. */
  readonly spoil?: (core: MultiPaxosCore) => MultiPaxosCore;
  readonly maxStates: number;
  /** Starts with n1 as leader and its first command chosen by n1 and n2. n3 has received nothing. */
  readonly isInProgress?: boolean;
}

export const BOUNDED = {
  electionTimeoutMs: { min: 200, max: 200 },
  heartbeatMs: 50,
  commitAnnounceMs: 50,
  snapshotAfterBytes: null,
  hungDiskMs: 1_000_000_000,
  maxDiskBackoffMs: 0,
  appendBytes: 10_000,
  windowBytes: 10_000,
  maxUnchosenBytes: 10_000,
  reconfigurationDelaySlots: 1,
};

export function exploreSpace({
  ballots,
  commands,
  spoil = (core) => core,
  maxStates,
  isInProgress = false,
  voters,
}: Space): Exploration<LogWorld> {
  const { machine: _none, ...system } = membersSystem({ options: BOUNDED, nodes: INITIAL_MEMBERS });
  const protocol = timeless(system.protocol, spoil);
  const world: LogWorld = new World(
    { ...system, protocol, monitors: [slotsAgree, membersAgree, counted], enforcesPeers: false },
    { network: 'set', recordHistory: false, fused: true, budget: {} },
  ).boot();
  for (const action of world.enabled()) if (action.type === 'flushed') world.perform(action);
  if (isInProgress) {
    world.perform(named({ type: 'timeout', node: 'n1' }));
    letTwoTalk(world);
    for (const action of asks(world, 1)) world.perform(action);
    letTwoTalk(world);
  }
  return explore(
    worldSystem<LogWorld, SimAction>(world, {
      actions: (from) => [
        ...from.enabled().filter((action) => action.type !== 'timeout' || mayStand(from, action.node, ballots)),
        ...asks(from, commands, voters),
      ],
      complete: dropDeadLetters,
    }),
    { maxStates, sometimes: SOMETIMES },
  );
}

/** Delivers every frame between n1 and n2 once, and drops all others. */
function letTwoTalk(world: LogWorld): void {
  for (let [frame] = world.network.inOrder(); frame !== undefined; [frame] = world.network.inOrder()) {
    if (frame.from !== 'n3' && frame.to !== 'n3') world.perform(named({ type: 'deliver', frame: frame.id }));
    world.network.drop(frame.id);
  }
}

const BEGUN = 'a ballot is begun';
const ASKED = 'a command is asked for';

/** The counts bound further actions, so they are part of the state. */
const counted: Monitor<MultiPaxosTypes, readonly [ballots: number, commands: number]> = {
  name: 'ballots and commands',
  init: [0, 0],
  sometimes: [BEGUN, ASKED],
  observe([ballots, commands], event, report) {
    if (event.type === 'asked') {
      report.sometimes(ASKED);
      return [ballots, commands + 1];
    }
    const isBegun =
      event.type === 'stepped' &&
      event.outputs.some(({ type, ...output }) => type === 'event' && JSON.stringify(output).includes('candidate'));
    if (isBegun) report.sometimes(BEGUN);
    return isBegun ? [ballots + 1, commands] : [ballots, commands];
  },
  fingerprint: String,
};

const statesOf = (world: LogWorld): Readonly<LogState>[] =>
  [...world.nodes.values()].map(({ executor }) => stateOf(executor!.core));

function mayStand(world: LogWorld, node: string, ballots: number): boolean {
  return (
    stateOf(world.nodes.get(node)!.executor!.core).role === 'follower' && (world.sometimes()[BEGUN] ?? 0) < ballots
  );
}

function asks(world: LogWorld, commands: number, voters?: readonly string[]): SimAction[] {
  const count = world.sometimes()[ASKED] ?? 0;
  if (count >= commands || world.violation() !== null) return [];
  const op: MembersOp =
    count === 0 && voters !== undefined
      ? { f: 'change', voters, learners: [] }
      : { f: 'write', key: 0, value: count + 1 };
  return statesOf(world)
    .filter(({ role }) => role === 'leader')
    .map(({ id }) => named({ type: 'ask', node: id, client: count, op }));
}

/** Wraps the core so that its last leader contact has always expired. */
function timeless(
  protocol: Protocol<MultiPaxosTypes>,
  spoil: (core: MultiPaxosCore) => MultiPaxosCore,
): Protocol<MultiPaxosTypes> {
  const wrap = (core: MultiPaxosCore): MultiPaxosCore => {
    const { clone, step } = core;
    return Object.assign(core, {
      clone: () => wrap(spoil(clone.call(core))),
      step: ((input, now) => {
        const state = core.state as LogState;
        state.heardAt = now - 1_000_000;
        const outputs = step.call(core, input, now);
        state.heardAt = now - 1_000_000;
        return outputs;
      }) satisfies CoreOf<MultiPaxosTypes>['step'],
    });
  };
  return {
    ...protocol,
    recover(...past) {
      const { core, outputs } = protocol.recover(...past);
      return { core: wrap(spoil(core as MultiPaxosCore)), outputs };
    },
  };
}

/** Removes frames that can never have an effect, given that there are no crashes or retries. */
function dropDeadLetters(world: LogWorld): void {
  for (const frame of world.network.inOrder()) {
    const state = stateOf(world.nodes.get(frame.to)!.executor!.core);
    if (isDead(messageIn(world, frame), frame.from, state)) world.network.drop(frame.id);
  }
}

function isDead(message: LogMessage, from: string, to: Readonly<LogState>): boolean {
  if (message.type === 'refused' || message.type === 'readIndex') return true;
  const order = compareBallots(message.ballot, to.promised ?? { round: 0, incarnation: 0, boot: 0, id: '' });
  switch (message.type) {
    case 'prepare':
      return order <= 0;
    case 'promise':
      return (
        to.attempt === null ||
        compareBallots(message.ballot, to.attempt.ballot) !== 0 ||
        to.attempt.asked.get(from) === null
      );
    case 'accept': {
      const { chosenIndex, first, entries, round } = message;
      const isKnown =
        first + entries.length - 1 <= to.acceptedIndex && Math.min(chosenIndex, to.acceptedIndex) <= to.chosenIndex;
      return order < 0 || (order === 0 && isKnown && round <= to.receivedRound);
    }
    case 'accepted': {
      const peer = to.leading?.peers.get(from);
      return (
        order !== 0 ||
        peer === undefined ||
        (message.index <= peer.matchIndex && message.round <= peer.ackedRound && message.inForce <= peer.inForce)
      );
    }
    default:
      return false;
  }
}

/** Decoding cache. Forked states share frame bytes. */
const READ = /* @__PURE__ */ new WeakMap<Uint8Array, LogMessage>();

function messageIn(world: LogWorld, { bytes }: Frame): LogMessage {
  const known = READ.get(bytes) ?? world.system.protocol.decodeMessage(bytes);
  READ.set(bytes, known);
  return known;
}

const isRecovered = (vote: SlotEntry | null): boolean =>
  vote !== null && compareBallots(vote.ballot, vote.origin) !== 0;

const SOMETIMES = {
  'two nodes lead, in different ballots': (world: LogWorld) =>
    statesOf(world).filter(({ role }) => role === 'leader').length > 1,
  'a command is chosen': (world: LogWorld) => statesOf(world).some(({ chosenIndex }) => chosenIndex > 0),
  'the value of an older leader is recovered': (world: LogWorld) =>
    statesOf(world).some(({ log }) => isRecovered(log.at(1))),
  // The change follows its probe, which is in slot 1.
  'a membership change is recovered': (world: LogWorld) =>
    statesOf(world).some(({ log }) => log.at(2)?.kind === 'members' && isRecovered(log.at(2))),
};
