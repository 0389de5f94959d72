/** The input of a trace: each step of a core, with its state before and after. */
import type { Input, Output } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { Configuration } from '../membership/configuration.ts';
import type { RaftState } from '../state.ts';
import type { RaftTypes } from '../types.ts';
import type { EtcdEvent } from './events.ts';

/**
 * The part of a core's state that the trace needs. Capture it before and after each step, because the state is mutated
 * in place.
 */
export interface EtcdView {
  readonly term: number;
  readonly votedFor: NodeId | null;
  readonly role: EtcdEvent['role'];
  readonly commitIndex: number;
  readonly lastIndex: number;
  /**
   * The index of the last durable entry. Without it, a leader's entries count as durable only while `isDurable` is true,
   * and the model can reject a commit that happens during a later write.
   */
  readonly durableIndex?: number;
  /** Whether no write is in flight. */
  readonly isDurable: boolean;
  readonly configuration: Configuration;
}

/** The model treats a pre-candidate as a follower, because its term has not changed. */
const ROLES = {
  follower: 'StateFollower',
  preCandidate: 'StateFollower',
  candidate: 'StateCandidate',
  leader: 'StateLeader',
} as const;

/** Captures the current view of a core's state. */
export const etcdView = (s: Readonly<RaftState>): EtcdView => ({
  term: s.term,
  votedFor: s.votedFor,
  role: ROLES[s.role],
  commitIndex: s.commitIndex,
  lastIndex: s.log.lastIndex,
  durableIndex: s.durable.lastIndex,
  isDurable: s.inFlight.length === 0,
  configuration: s.configuration,
});

/** One step of one node. For a start or restart, `input` is `null` and `before` is ignored. */
export interface EtcdStep {
  readonly id: NodeId;
  readonly input: Input<RaftTypes> | null;
  readonly outputs: readonly Output<RaftTypes>[];
  readonly before: EtcdView;
  readonly after: EtcdView;
}
