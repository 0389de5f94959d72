/**
 * A node as plain data, in the words of Figure 2, with its notes on the disk, the peers and the callers that wait. Each
 * field says what always holds of it. Monitors and drawings read the fields too.
 */
import type { Output, Random, Ref } from '@dsys/core';
import type { Receiving as ReceivingOf, Sending as SendingOf } from '@dsys/core/snapshots';
import type { NodeId } from '@dsys/transport';
import type { Position } from '@dsys/wal';
import type { Configuration } from './configuration.js';
import type { Doubt } from './corruption-recovery.js';
import type { Leading } from './leader-state.js';
import type { RaftLog } from './log.js';
import type { Settings } from './options.js';
import type { Identity } from './record.js';
import type { Mark } from './replay.js';
import type { SnapshotPoint } from './snapshot-point.js';
import type { RaftTypes, Role } from './types.js';
import type { VersionAt } from './version.js';

/** The outputs of a step. */
export type Outputs = Output<RaftTypes>[];

/** The state of the disk, now or once a write is durable. */
export interface Saved {
  readonly term: number;
  readonly votedFor: NodeId | null;
  /**
   * Up to here the disk has the current log. Truncation lowers it, so that a late completion counts for no entry that
   * took another's place (R17).
   */
  lastIndex: number;
  /**
   * Up to here the disk has entries, those that have fallen since included. These must be truncated there too before
   * others take their place.
   */
  readonly writtenIndex: number;
  /** The end of the snapshot that the records name, 0 for none. */
  readonly snapshotIndex: number;
  readonly hasIdentity: boolean;
  /** The disk says that the number of the cluster is settled. */
  readonly hasNumber: boolean;
  /** The disk says that the node is in doubt. */
  readonly isInDoubt: boolean;
  /** False on a damaged disk, until the first write has taken the place of everything there. */
  readonly isSound: boolean;
}

/** A write that was asked for and is not yet known to be durable. */
export interface InFlight extends Saved {
  readonly id: number;
  /** When it was asked for, ms. */
  readonly since: number;
  readonly isEssential: boolean;
}

/** A removed member is fed until it has heard of its removal, or for a while. */
export interface Leaving {
  readonly address: string;
  /** The index of the configuration that left the member out. */
  readonly index: number;
  /** Once that is committed: a member that answers this round knows it. The leader gives up at `until`, ms. */
  readonly round: number | null;
  readonly until: number;
}

/** A change of membership that was asked for. */
export interface Change {
  readonly ref: Ref;
  readonly target: Configuration;
  /** The learners that shall vote. */
  readonly catchUps: readonly CatchUp[];
  /** The last step, or the joint one before it, is in the log. */
  readonly isLast: boolean;
}

/** The progress of a learner that shall vote (thesis §4.2.1). */
export interface CatchUp {
  readonly id: NodeId;
  readonly stage: 'learning' | 'done' | 'failed';
  /** It is to get up to `endIndex` in this round, which began at `since`, ms. */
  readonly round: number;
  readonly endIndex: number;
  readonly since: number;
  /** How far it has come, in the log or in a snapshot, and when it last came further, ms. */
  readonly matchIndex: number;
  readonly offset: number;
  readonly movedAt: number;
}

/** Leadership on its way to another node. */
export interface Transfer {
  /** The caller's ref; null where the leader hands over of its own accord. */
  readonly ref: Ref | null;
  readonly to: NodeId;
  readonly until: number;
  /** The round in which the target was last told to stand. */
  readonly askedRound: number | null;
}

/** A snapshot on its way to a follower, one chunk at a time. */
export type Sending = SendingOf<SnapshotPoint>;

/** A snapshot on its way here. */
export type Receiving = ReceivingOf<SnapshotPoint>;

/** A caller that waits for an entry. */
export interface Waiting {
  readonly index: number;
  readonly term: number;
  readonly ref: Ref;
}

/** A follower's question before it reads. */
export interface Question {
  readonly from: NodeId;
  readonly incarnation: number;
  readonly boot: number;
  readonly number: number;
}

/** A read that waits for a round, on a leader: its own, or another node's question. */
export interface PendingRead {
  readonly ref: Ref | null;
  readonly asked: Question | null;
  /** It needs this round, or a later one, acknowledged: one that began after it was asked (R8). */
  readonly round: number;
  /**
   * The read may take place once this index is applied; null where nothing of this term was committed when it was
   * asked.
   */
  readonly index: number | null;
  readonly since: number;
}

/** See the top of `state.ts`. The fields of `leading` can be read here too: on nodes that don't lead they are empty. */
export interface RaftState extends Readonly<Leading> {
  readonly id: NodeId;
  readonly boot: number;
  readonly identity: Identity;
  readonly settings: Settings;
  readonly random: Random;

  role: Role;
  /**
   * The leader of this term, as far as it is known: the sender of its appends. The node itself exactly where `role` is
   * leader.
   */
  leader: NodeId | null;
  /** Never falls. */
  term: number;
  /** This node's vote in this term. It is set once in a term. */
  votedFor: NodeId | null;
  log: RaftLog;
  /** At most the log's last index. Never falls. */
  commitIndex: number;
  /** Up to here everything was handed to the state machine: between `appliedIndex` and `commitIndex`, and durable here. */
  handedIndex: number;
  /** The last index that the state machine has applied. */
  appliedIndex: number;
  /** The newest snapshot; the log begins at or before its end. */
  snapshot: SnapshotPoint | null;
  /**
   * The configurations of the log, by index, behind the one that was in force at its base. The last is in force (Raft
   * §6). The list is replaced, never changed.
   */
  configurations: readonly { readonly index: number; readonly configuration: Configuration }[];
  /** The last of `configurations`. */
  configuration: Configuration;
  /** The versions of the log, in the same way: from a snapshot or the beginning on. */
  versions: readonly VersionAt[];
  /** The last of `versions`. */
  version: VersionAt;
  /** The number of the cluster, once that is known to be committed: leaders with another are refused. 0 until then. */
  settledNumber: number;
  /** The last leader of another cluster that was refused, and when, ms. */
  stranger: { readonly id: NodeId; readonly clusterNumber: number; readonly at: number } | null;
  /** The highest version that this software reads, and the highest that it would speak: at most that, and the option `maxVersion`. */
  readonly highestVersion: number;
  readonly speaks: number;
  /** The version that a leader has and this software doesn't read, 0 for none: the node can't follow it. */
  missedVersion: number;
  /**
   * Set where durable records are lost. The node can't know its earlier promises, so it neither votes nor stands, and
   * no other counts its answers (R42).
   */
  doubt: Doubt | null;
  /** On a damaged disk: the first write compacts up to here. */
  readonly resumeAt: Position | null;

  durable: Saved;
  /** In the order of their ids. */
  inFlight: InFlight[];
  lastId: number;
  /** Which records hold the entries up to which index; positions and indices never fall. */
  marks: Mark[];
  /** A write was refused for want of room, and nothing was written since. */
  isFull: boolean;
  /** When refused writes are tried again, ms. */
  retryAt: number | null;
  /** An essential write was refused too. */
  isEssentialRefused: boolean;

  /** The nodes that would vote, or have voted, for this node in this election. */
  votes: NodeId[];
  /** Candidate: the leader of the term before told it to stand, so nobody need wait that one out. */
  isSuccessor: boolean;
  /** When it stands for election, unless it hears a leader, ms. */
  electionAt: number;
  /** When it last heard a leader, ms. */
  heardAt: number;

  /** Follower: up to here the leader's log of this term is known to be this log. */
  agreedIndex: number;
  /** Follower: the index that its leader was last told, and the highest rounds that it has heard and answered. */
  toldIndex: number;
  heardRound: number;
  answeredRound: number;
  receiving: Receiving | null;
  /** Follower: when it next tells its leader how large an entry it can take, ms. */
  capacityAt: number;

  /** The state that only a leader has; null on all other nodes. */
  leading: Leading | null;
  /** Leader: chunks that are being read from the disk, for any peer. */
  chunkReads: readonly { readonly name: string; readonly offset: number }[];

  /** Leadership on its way to another node. A former leader keeps this until it knows the next. */
  transfer: Transfer | null;

  /** Callers that wait for entries of a leadership that is over, each until `until` at most. */
  orphans: (Waiting & { readonly until: number })[];
  /** Reads that wait for the state machine. */
  ready: { readonly ref: Ref; readonly index: number; readonly since: number }[];
  /** Follower: reads that wait for the leader's word, by number; up to `askedNumber` it was asked, at `askedAt`. */
  asked: { readonly ref: Ref; readonly number: number; readonly since: number }[];
  readNumber: number;
  askedNumber: number;
  askedAt: number;

  /** The snapshot that the state machine was asked for. */
  taking: Omit<SnapshotPoint, 'bytes' | 'checksum'> | null;
  /** After a snapshot that failed, the next is taken no sooner, ms. */
  takeAgainAt: number;
  snapshotNumber: number;
  /** Snapshots that are to be removed: once their successor is durable, and nobody is fed from them. */
  outdated: readonly string[];
}

/** A copy to be changed apart. Its immutable parts are shared. */
export function cloneState(s: RaftState): RaftState {
  const { leading } = s;
  return {
    ...s,
    random: { ...s.random },
    log: s.log.clone(),
    durable: { ...s.durable },
    inFlight: s.inFlight.map((each) => ({ ...each })),
    marks: s.marks.slice(),
    votes: s.votes.slice(),
    leading: leading && {
      ...leading,
      progress: new Map(Array.from(leading.progress, ([id, progress]) => [id, { ...progress }])),
      rounds: leading.rounds.slice(),
      waiting: leading.waiting.slice(),
      reads: leading.reads.slice(),
    },
    orphans: s.orphans.slice(),
    ready: s.ready.slice(),
    asked: s.asked.slice(),
  };
}

/** Takes the first `count` items out of a queue. Mostly those are all, and `splice` would allocate them anew. */
export function dropFirst(queue: unknown[], count: number): void {
  if (count === queue.length) queue.length = 0;
  else queue.splice(0, count);
}
