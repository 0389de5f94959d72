import { resolveOptions } from '@dsys/codec';
import type { CoreOf, Ref } from '@dsys/core';
import {
  type AskOptions,
  beginLog,
  CALL_OPTION_NAMES,
  type Driver,
  type DriverEvents,
  LogNode,
  type OpenResult as OpenResultOf,
  type ProposeResult as ProposeResultOf,
} from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import { SPELLING } from '../codec/versioned-codec.js';
import type { RaftCore } from '../core.js';
import { hasRoom } from '../leader.js';
import type { Target } from '../membership-plan.js';
import type { RaftOptions } from '../options.js';
import { raftOf } from '../protocol.js';
import type { RaftAnswer, RaftEvent, RaftTypes } from '../types.js';
import { watchAddresses } from './address-watch.js';
import { type BackupResult, backUp } from './backup.js';
import { randomClusterUid } from './cluster-uid.js';
import { AlreadyInitialized, NotInitialized } from './errors.js';
import { type RaftHealth, type RaftStatus, statusOf, withLeader } from './health.js';
import {
  advertisedTarget,
  type BootstrapOptions,
  checkOptionNames,
  entryBytesOf,
  firstConfiguration,
  type RestartOptions,
  tuningOf,
} from './options.js';

/** The events of a node: Raft's own, and those of the driver: `failed`, `closing`, `disk`, `rejected`, `trouble`. */
export interface RaftNodeEvents extends Omit<DriverEvents<RaftTypes>, 'event'> {
  /** The node became leader, candidate or follower, or learned which node leads. */
  readonly role: Extract<RaftEvent, { type: 'role' }>;
  readonly snapshot: Extract<RaftEvent, { type: 'snapshot' }>;
  /** The members have changed, or are about to. */
  readonly configuration: Extract<RaftEvent, { type: 'configuration' }>;
  /** On the leader: how a learner that shall vote gets on. */
  readonly catchUp: Extract<RaftEvent, { type: 'catchUp' }>;
  readonly transfer: Extract<RaftEvent, { type: 'transfer' }>;
  /** The node's disk has lost durable records, or the node is being made whole again. */
  readonly damage: Extract<RaftEvent, { type: 'damage' }>;
  /** This node rejected a leader of a different cluster with the same name. The cluster was bootstrapped twice. */
  readonly clusterMismatch: ClusterMismatchEvent;
  /** @deprecated Use `clusterMismatch`. */
  readonly otherCluster: Extract<RaftEvent, { type: 'otherCluster' }>;
  /** Another version of the bytes is spoken, or is to be read; or this release can't follow. */
  readonly version: Extract<RaftEvent, { type: 'version' }>;
}

/** A leader of a different cluster with the same name was rejected. */
export interface ClusterMismatchEvent {
  /** The name of the event. */
  readonly type: 'clusterMismatch';
  /** The ID of the rejected leader. */
  readonly id: NodeId;
  /** The UID of that leader's cluster, or 0 if the leader sent none. */
  readonly clusterUid: number;
  /** The UID of this node's cluster. */
  readonly ownClusterUid: number;
}

/** The outcome of a change of members. After `unknown` ask the next leader for the same: that does no harm. */
export type ChangeResult =
  | Extract<RaftAnswer, { outcome: 'changed' | 'cancelled' | 'refused' | 'transferring' | 'busy' | 'not-leader' }>
  /**
   * `reasons` has the transport's reason for each member where it knows one, such as an address at which nobody
   * listens.
   */
  | (Extract<RaftAnswer, { outcome: 'not-caught-up' }> & { readonly reasons: Readonly<Record<NodeId, string>> })
  | { readonly outcome: 'unknown' };

/** The outcome of handing leadership over. */
export type TransferResult =
  | Extract<
      RaftAnswer,
      { outcome: 'transferred' | 'not-transferred' | 'refused' | 'transferring' | 'busy' | 'not-leader' }
    >
  | { readonly outcome: 'unknown' };

/** Raft's own refusals of a proposal. */
export type ProposeRefusal = Extract<RaftAnswer, { outcome: 'not-leader' | 'superseded' | 'transferring' }>;

/**
 * The outcome of a proposal. All but `applied` and `unknown` say that the command was not applied by this attempt, and
 * never will be.
 */
export type ProposeResult = ProposeResultOf<ProposeRefusal>;

/** A session, or why there is none. After `unknown` a session may be open that nobody uses; it expires. */
export type OpenResult = OpenResultOf<ProposeRefusal>;

/**
 * One node of a Raft cluster that runs: a state machine, a transport and a storage, kept in step with the others'.
 *
 *     propose ──► leader ──► log of a majority ──► state machine of each node ──► answer
 *
 * Nothing is forwarded: a client of a follower is told which node leads. A read works on leaders and followers; it
 * costs a round of heartbeats that all reads of the moment share, on a follower a question to the leader too. From the
 * start on, transport and storage belong to the node, and are closed with it.
 */
export class RaftNode extends LogNode<RaftTypes, ProposeRefusal, RaftNodeEvents> {
  private readonly snapshots: Storage['snapshots'];

  /**
   * Begins a new cluster together with the other `members`, each of which does the same, once. Rejects with `AlreadyInitialized`
   * on a disk where this node has begun, with `WrongDisk` on one of another node or cluster, with `RangeError` or
   * `TypeError` naming a bad option; transport and storage are then the caller's to close, and nothing was written.
   */
  static async bootstrap(options: BootstrapOptions): Promise<RaftNode> {
    checkOptionNames(options);
    return RaftNode.start(options, 'bootstrap', firstConfiguration(options));
  }

  /** Goes on from the disk: its members, term and log are there. Rejects with `NotInitialized` on an empty one; else as `bootstrap`. */
  static async restart(options: RestartOptions): Promise<RaftNode> {
    checkOptionNames(options);
    return RaftNode.start(options, 'restart', null);
  }

  /**
   * Starts a node for a cluster that runs. Its disk is empty, and it is silent until a leader is asked for a target
   * with it. Open its transport with all present members as peers: a leader that is not among them is refused, and
   * can't let it in. Where the disk takes the place of another of this id, `incarnation` is higher than that one's.
   * Rejects as `bootstrap`.
   */
  static async join(options: RestartOptions): Promise<RaftNode> {
    checkOptionNames(options);
    return RaftNode.start(options, 'join', null);
  }

  private static async start(
    options: RestartOptions,
    how: 'bootstrap' | 'join' | 'restart',
    bootstrap: RaftOptions['bootstrap'],
  ): Promise<RaftNode> {
    const protocol = raftOf(options, SPELLING);
    const settings = {
      ...tuningOf(options),
      bootstrap,
      initialClusterUid: randomClusterUid(options),
      entryBytes: entryBytesOf(options),
    };
    const errors = { AlreadyBegun: AlreadyInitialized, NotBegun: NotInitialized };
    const driver = await beginLog(options, { how, protocol, options: settings, hasBegun, face: 'RaftNode', errors });
    return new RaftNode(driver, options);
  }

  private constructor(driver: Driver<RaftTypes>, { storage, stateMachine, log }: RestartOptions) {
    super({ driver, stateMachine, events: EVENTS, hasRoom: () => hasRoom(this.core.state) });
    watchAddresses(driver, log);
    this.snapshots = storage.snapshots;
  }

  /**
   * Asks the leader for these members, in as many steps as that takes: new members learn first, and vote once they have
   * caught up. Resolves when all is done and committed, or with why it is not. After an abort the change goes on.
   */
  async changeMembers(target: Target, options: AskOptions = {}): Promise<ChangeResult> {
    const make = (ref: Ref) => ({ type: 'changeMembers', ref, target: advertisedTarget(target) }) as const;
    const answer = (await this.driver.ask(make, callOptions(options))) as ChangeResult;
    if (answer.outcome !== 'not-caught-up') return answer;
    const known = this.driver.status().troubles.filter(({ peer }) => answer.members.includes(peer));
    return { ...answer, reasons: Object.fromEntries(known.map(({ peer, detail }) => [peer, detail])) };
  }

  /** Gives up a change of members whose last step is not in the log yet. A learner that was to vote stays one. */
  async cancelChange(options: AskOptions = {}): Promise<ChangeResult> {
    return (await this.driver.ask((ref) => ({ type: 'cancelChange', ref }), callOptions(options))) as ChangeResult;
  }

  /** Hands leadership to this voter. Meanwhile proposals are answered `transferring`; after the longest election timeout it is given up. */
  async transferLeadership(to: NodeId, options: AskOptions = {}): Promise<TransferResult> {
    return (await this.driver.ask((ref) => ({ type: 'transfer', ref, to }), callOptions(options))) as TransferResult;
  }

  /**
   * A file with all that was committed when this was called, for a new cluster: `openBackup`, `recoverFromSurvivor` and
   * `restoreCluster` make one of it. Works on leaders and followers, and takes a snapshot for it if the newest is older.
   */
  async backup(options: AskOptions = {}): Promise<BackupResult> {
    const { driver, snapshots } = this;
    return backUp({ node: this, state: () => this.core.state, snapshots, ended: driver.ended }, callOptions(options));
  }

  /** Figures as of now. */
  status(): RaftStatus {
    return statusOf(this.driver.status(), this.core);
  }

  /**
   * Whether the node is of use, and if not, why: live and not ready while it knows no leader, or lacks entries that
   * others count on.
   */
  health(): RaftHealth {
    return withLeader(this.driver.health(), this.driver.status(), this.core);
  }

  /**
   * Subscribes to one of the {@link RaftNodeEvents}.
   *
   * @returns A function that unsubscribes.
   * @throws TypeError if the event name is unknown.
   */
  override on<K extends keyof RaftNodeEvents>(name: K, listener: (event: RaftNodeEvents[K]) => void): () => void {
    if (name !== 'clusterMismatch' || typeof listener !== 'function') return super.on(name, listener);
    const notify = listener as (event: ClusterMismatchEvent) => void;
    return super.on('otherCluster', ({ id, clusterNumber, own }) =>
      notify({ type: 'clusterMismatch', id, clusterUid: clusterNumber, ownClusterUid: own }),
    );
  }

  private get core(): RaftCore {
    return this.driver.core as RaftCore;
  }
}

const callOptions = (options: AskOptions): AskOptions => resolveOptions('RaftNode', options, CALL_OPTION_NAMES);

const EVENTS = [
  'role',
  'snapshot',
  'configuration',
  'catchUp',
  'transfer',
  'damage',
  'otherCluster',
  'version',
] as const satisfies readonly RaftEvent['type'][];

/**
 * Whether a node has begun on this disk. A first write that a crash cut short has no entry, and its node has sent
 * nothing: it begins again.
 */
function hasBegun(core: CoreOf<RaftTypes>): boolean {
  const { durable, snapshot, doubt } = (core as RaftCore).state;
  return durable.lastIndex > 0 || snapshot !== null || durable.term > 1 || doubt !== null;
}
