/** Monitors of a leader's replication progress, first commit and leadership transfers, and of timers. */
import type { Output } from '@dsys/core';
import type { Monitor } from '@dsys/sim';
import type { RaftTypes } from '../src/index.ts';
import { ofNode, withNode } from './by-node.ts';
import { stateOf } from './variants.ts';

interface Belief {
  readonly leader: string;
  readonly of: string;
  /**
   * The recorded progress is valid for this term and configuration, and since the follower's last corruption. Otherwise
   * it is reset.
   */
  readonly term: number;
  readonly members: number;
  readonly soundBoot: number;
  readonly matchIndex: number;
}

/** `matchIndex` increases monotonically, and `nextIndex` stays above it (Raft Figure 2; R16). */
export const matchesRise: Monitor<RaftTypes, readonly Belief[]> = {
  name: 'a follower’s match index never decreases',
  init: [],
  only: ['receive'],
  observe(beliefs, event, report) {
    if (event.type !== 'stepped' || event.input?.type !== 'receive') return beliefs;
    const { from, message } = event.input;
    if (message.type !== 'appendEntriesResult' && message.type !== 'installSnapshotResult') return beliefs;
    const { role, term, progress, configurations } = stateOf(event.core);
    const peer = role === 'leader' ? progress.get(from) : undefined;
    if (peer === undefined || peer.doubt !== null) return beliefs;
    const { matchIndex, nextIndex, soundBoot } = peer;
    const members = configurations.at(-1)!.index;
    if (nextIndex <= matchIndex)
      report.broken(`${event.node} would send ${from} entry ${nextIndex}, which has all up to ${matchIndex}.`);
    const at = beliefs.findIndex(({ leader, of }) => leader === event.node && of === from);
    const before = beliefs[at];
    if (before?.term === term && before.members === members && before.soundBoot === soundBoot) {
      if (matchIndex < before.matchIndex)
        report.broken(`${event.node} has known ${from} to have ${before.matchIndex}, and goes back to ${matchIndex}.`);
      if (matchIndex === before.matchIndex) return beliefs;
    }
    const belief = { leader: event.node, of: from, term, members, soundBoot, matchIndex };
    return at === -1 ? [...beliefs, belief] : beliefs.with(at, belief);
  },
  // The cores hold the current progress, so the fingerprint omits earlier values.
  fingerprint: () => '',
};

/** The start of a leader's term. */
interface Reign {
  readonly node: string;
  readonly term: number;
  readonly commitIndex: number;
}

/** A leader commits nothing until it commits an entry of its own term (Raft §5.4.2; R2). */
export const ownTermFirst: Monitor<RaftTypes, readonly Reign[]> = {
  name: 'a leader first commits an entry from the current term',
  init: [],
  only: ['stepped'],
  observe(reigns, event, report) {
    if (event.type !== 'stepped') return reigns;
    const { role, term, commitIndex, termStartIndex } = stateOf(event.core);
    if (role !== 'leader' || commitIndex >= termStartIndex) return reigns;
    const reign = ofNode(reigns, event.node);
    if (reign?.term !== term) return withNode(reigns, { node: event.node, term, commitIndex });
    if (commitIndex > reign.commitIndex)
      report.broken(
        `${event.node} commits entry ${commitIndex}, but its term ${term} starts at entry ${termStartIndex}.`,
      );
    return reigns;
  },
};

/** The target of a TimeoutNow message, and its term. */
interface Successor {
  readonly node: string;
  readonly term: number;
}

/**
 * Thesis §3.10: a leader accepts no proposals during a transfer, or the target could never catch up. The target flags
 * its vote request, or nodes with a live leader would ignore it (R39).
 */
export const successorsAreHelped: Monitor<RaftTypes, readonly Successor[]> = {
  name: 'a leadership transfer pauses appends and marks the campaign',
  init: [],
  observe(successors, event, report) {
    if (event.type !== 'stepped') return successors;
    const { node, input, outputs } = event;
    const { role, term, transfer, waiting } = stateOf(event.core);
    if (input?.type === 'propose' && role === 'leader' && transfer !== null) {
      const last = waiting.at(-1);
      const isTaken = last !== undefined && input.commands.some(({ ref }) => ref === last.ref);
      // The transfer may have started in this step, after the proposal.
      if (isTaken && !outputs.some((output) => output.type === 'event' && output.event.type === 'transfer'))
        report.broken(`${node} appends entry ${last.index} during a transfer to ${transfer.to}.`);
    }
    if (input?.type === 'receive' && input.message.type === 'timeoutNow')
      return outputs.some(isCandidacy) ? withNode(successors, { node, term }) : successors;
    if (input === null)
      return ofNode(successors, node) === undefined ? successors : withNode(successors, { node, term: 0 });
    if (role === 'candidate' && ofNode(successors, node)?.term === term)
      for (const output of outputs)
        if (output.type === 'send' && output.message.type === 'requestVote' && !output.message.transfer)
          report.broken(`${node} received TimeoutNow, but campaigns in term ${term} without the transfer flag.`);
    return successors;
  },
};

const isCandidacy = (output: Output<RaftTypes>): boolean =>
  output.type === 'event' && output.event.type === 'role' && output.event.role === 'candidate';

/**
 * Maximum number of consecutive times that a timer may fire and be due again immediately. A step may defer work to the
 * next.
 */
const AGAIN = 10;

interface Alarm {
  readonly node: string;
  /** The deadline after the timer last fired. */
  readonly deadline: number | null;
  /** How many consecutive times the timer fired and kept the same deadline, with no other input. */
  readonly count: number;
}

/** A timer that fires must be reset, or the node would spin. */
export const timersAreSet: Monitor<RaftTypes, readonly Alarm[]> = {
  name: 'an expired timer is reset',
  init: [],
  only: ['stepped'],
  observe(alarms, event, report) {
    if (event.type !== 'stepped') return alarms;
    const { node } = event;
    const before = ofNode(alarms, node);
    if (event.input?.type !== 'timeout')
      return before === undefined || before.count === 0 ? alarms : withNode(alarms, { ...before, count: 0 });
    const deadline = event.core.deadline();
    const count = before?.deadline === deadline ? before.count + 1 : 0;
    if (count === AGAIN) report.broken(`A timer of ${node} fires endlessly.`);
    return withNode(alarms, { node, deadline, count });
  },
  fingerprint: () => '',
};
