/** The state that only a leader has: one field of a node's state, which is null on all others. */
import type { NodeId } from '@dsys/transport';
import { type Pace, unpaced } from './catch-up-throttle.js';
import type { RaftLog } from './log.js';
import type { Progress } from './progress.js';
import type { Change, PendingRead, RaftState, Waiting } from './state.js';

/** The state of a leader, from the beginning of its leadership to the end. */
export interface Leading {
  /** The progress of each peer, in the order of their ids. */
  progress: Map<NodeId, Progress>;
  /** How fast the leader feeds peers that lag. */
  pace: Pace;
  heartbeatAt: number;
  /** Since when entries wait and none was committed, ms; null where all are committed. */
  stuckSince: number | null;
  /** The first entry of its term. Reads wait until it is committed (R7). */
  readonly termStartIndex: number;
  /** The newest round, the newest that a quorum has answered, and when those between began. */
  round: number;
  quorumRound: number;
  rounds: { readonly number: number; readonly since: number }[];
  /** When the newest round that a quorum has answered began, ms; null before the first. */
  quorumSince: number | null;
  /** Its entries' time goes on from `timeMs`, which was at `at`. */
  clock: { readonly timeMs: number; readonly at: number };
  /** The change of membership that was asked for and is not done. */
  change: Change | null;
  /** The last configuration may have to be followed by another, or a member that it leaves out to be told so. */
  isSettling: boolean;
  /** A peer was told to stand in this term, so a lease holds no more (R10). */
  hasHandedOver: boolean;
  /** Refs that wait for its entries, by index. */
  waiting: Waiting[];
  /** Reads that wait for a round. */
  reads: PendingRead[];
}

/** The state of a leader that begins now, behind this log. */
export const leadingFrom = (
  { lastIndex, lastTimeMs }: Pick<RaftLog, 'lastIndex' | 'lastTimeMs'>,
  commitIndex: number,
  now: number,
): Leading => ({
  progress: new Map(),
  pace: unpaced(commitIndex, now),
  heartbeatAt: now,
  stuckSince: null,
  termStartIndex: lastIndex + 1,
  round: 0,
  quorumRound: 0,
  rounds: [],
  quorumSince: null,
  clock: { timeMs: lastTimeMs, at: now },
  change: null,
  isSettling: true, // A new leader ends the changes that its predecessors began.
  hasHandedOver: false,
  waiting: [],
  reads: [],
});

const NOT_LEADING: Readonly<Leading> = { ...leadingFrom({ lastIndex: 0, lastTimeMs: 0 }, 0, 0), isSettling: false };

const leadingOf = (s: object): Readonly<Leading> => (s as RaftState).leading ?? NOT_LEADING;

/**
 * Lets the fields of `leading` be read from the state itself. Each has a getter of its own: getters that a loop makes
 * share the engine's type feedback, and steps take a tenth longer.
 */
const READS_LEADING: Readonly<Leading> = {
  get progress() {
    return leadingOf(this).progress;
  },
  get pace() {
    return leadingOf(this).pace;
  },
  get heartbeatAt() {
    return leadingOf(this).heartbeatAt;
  },
  get stuckSince() {
    return leadingOf(this).stuckSince;
  },
  get termStartIndex() {
    return leadingOf(this).termStartIndex;
  },
  get round() {
    return leadingOf(this).round;
  },
  get quorumRound() {
    return leadingOf(this).quorumRound;
  },
  get rounds() {
    return leadingOf(this).rounds;
  },
  get quorumSince() {
    return leadingOf(this).quorumSince;
  },
  get clock() {
    return leadingOf(this).clock;
  },
  get change() {
    return leadingOf(this).change;
  },
  get isSettling() {
    return leadingOf(this).isSettling;
  },
  get hasHandedOver() {
    return leadingOf(this).hasHandedOver;
  },
  get waiting() {
    return leadingOf(this).waiting;
  },
  get reads() {
    return leadingOf(this).reads;
  },
};

/** A state with these fields. */
export const stateWith = (fields: Omit<RaftState, keyof Leading>): RaftState =>
  Object.setPrototypeOf(fields, READS_LEADING) as RaftState;
