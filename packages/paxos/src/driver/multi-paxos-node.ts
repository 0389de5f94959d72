import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { CoreOf, Ref } from '@dsys/core';
import {
  type AskOptions,
  backUpLog,
  beginLog,
  type Driver,
  type DriverEvents,
  type DriverStatus,
  type Health,
  type HealthReason,
  LOG_NODE_OPTION_NAMES,
  LogNode,
  type LogNodeOptions,
  type OpenResult,
  type ProposeResult,
  type ReadResult,
} from '@dsys/core/driver';
import type { NodeId } from '@dsys/transport';
import type { Storage } from '@dsys/wal';
import type { Ballot } from '../ballot.js';
import { encodeLogBackupHead } from '../multi/backup.js';
import type { MultiPaxosCore } from '../multi/core.js';
import type { LogSnapshot } from '../multi/entry.js';
import { isBehind } from '../multi/follower.js';
import { type FirstMember, LOG_GROUP_NAMES, type MultiPaxosGroup } from '../multi/group.js';
import { hasRoom } from '../multi/leader.js';
import { type LogMembers, partsOf } from '../multi/members.js';
import { newestEra } from '../multi/membership.js';
import { LOG_OPTION_NAMES, LOG_SUGGESTIONS, type MultiPaxosOptions, withDefaults } from '../multi/options.js';
import { multiPaxos } from '../multi/protocol.js';
import { type LogState, mayLead } from '../multi/state.js';
import type { LogRole, LogTarget, MultiPaxosAnswer, MultiPaxosEvent, MultiPaxosTypes } from '../multi/types.js';
import { pickOptions } from '../option-checks.js';
import { callOptions } from './call-options.js';
import { fitting, withinParts } from './size-limits.js';
import { copyTarget } from './targets.js';

/** The name of the log; this node's id, parts, and settings. Its members are on its disk, or a leader names them. */
export interface MultiPaxosRestartOptions
  extends Pick<MultiPaxosGroup, 'cluster'>,
    MultiPaxosOptions,
    LogNodeOptions<MultiPaxosTypes> {
  readonly commandBytes?: number;
}

/** The options of a node of a new log: `members` and `quorums` are the same on all of them. */
export interface MultiPaxosNodeOptions extends MultiPaxosRestartOptions, MultiPaxosGroup {
  /** The first members, up to 100, this node among them. */
  readonly members: readonly FirstMember[];
}

/** `join` and `restart` also accept `members` and `quorums`, so that one options object serves every start. */
const OPTION_NAMES: OptionNames<MultiPaxosRestartOptions & MultiPaxosGroup> = {
  ...LOG_NODE_OPTION_NAMES,
  ...LOG_GROUP_NAMES,
  ...LOG_OPTION_NAMES,
};

/** Reports unknown options and conflicting names. Returns the options as given, so that errors can name them. */
function checkNames<T extends MultiPaxosRestartOptions>(options: T): T {
  resolveOptions<MultiPaxosRestartOptions & MultiPaxosGroup>('MultiPaxosNode', options, OPTION_NAMES, {
    suggestions: { ...LOG_SUGGESTIONS, name: 'cluster', nodes: 'members' },
  });
  return options;
}

/** The outcome of a change of members. After `unknown` ask the next leader for the same: that does no harm. */
export type MultiPaxosChangeResult =
  | Extract<MultiPaxosAnswer, { outcome: 'changed' | 'cancelled' | 'refused' | 'transferring' | 'busy' | 'not-leader' }>
  /** `reasons` has the transport's reason for each member where it knows one, such as an address at which nobody listens. */
  | (Extract<MultiPaxosAnswer, { outcome: 'not-caught-up' }> & { readonly reasons: Readonly<Record<NodeId, string>> })
  | { readonly outcome: 'unknown' };

/** The outcome of handing leadership over. */
export type MultiPaxosTransferResult =
  | Extract<
      MultiPaxosAnswer,
      { outcome: 'transferred' | 'not-transferred' | 'refused' | 'transferring' | 'busy' | 'not-leader' }
    >
  | { readonly outcome: 'unknown' };

/** A backup that can be read now, or why there is none. */
export type MultiPaxosBackupResult =
  | {
      readonly outcome: 'backed-up';
      /** Everything up to this slot is in it. */
      readonly index: number;
      readonly members: LogMembers;
      readonly byteLength: number;
      /** The file, for `openLogBackup`. An error while it is read is thrown, so a stream that ends is whole. */
      readonly bytes: AsyncIterable<Uint8Array>;
    }
  /** The disk took no snapshot: it is full, or fails, or nothing was proposed yet. */
  | { readonly outcome: 'no-snapshot' }
  | Exclude<ReadResult, { outcome: 'readable' }>;

/** Refusals of a proposal by the protocol. */
export type MultiPaxosRefusal = Extract<MultiPaxosAnswer, { outcome: 'not-leader' | 'superseded' | 'transferring' }>;
/** The outcome of a proposal to a `MultiPaxosNode`. */
export type MultiPaxosProposeResult = ProposeResult<MultiPaxosRefusal>;
/** The outcome of `openSession`. */
export type MultiPaxosOpenResult = OpenResult<MultiPaxosRefusal>;

/** The events of a node: those of the log, and those of the driver. */
export interface MultiPaxosNodeEvents extends Omit<DriverEvents<MultiPaxosTypes>, 'event'> {
  /** The node became leader, candidate or follower, or learned which node leads. */
  readonly role: Extract<MultiPaxosEvent, { type: 'role' }>;
  readonly snapshot: Extract<MultiPaxosEvent, { type: 'snapshot' }>;
  readonly transfer: Extract<MultiPaxosEvent, { type: 'transfer' }>;
  /** The disk has lost durable records: the node is brought up to date, and votes again once the leader has named it anew. */
  readonly damage: Extract<MultiPaxosEvent, { type: 'damage' }>;
  /** The members have changed, or will from a later slot on. */
  readonly configuration: Extract<MultiPaxosEvent, { type: 'configuration' }>;
}

/** Figures as of now: the driver's, and those of the log. */
export interface MultiPaxosStatus extends DriverStatus {
  readonly cluster: string;
  /** The newest members that are chosen. Null on a node that joins, until a leader has told it. */
  readonly members: LogMembers | null;
  readonly incarnation: number;
  readonly role: LogRole;
  /** The leader of this ballot, as far as this node knows. */
  readonly leader: NodeId | null;
  /** The highest ballot in which this node takes part. */
  readonly ballot: Ballot | null;
  /** Everything up to here is chosen, and this node has it; and the state machine has applied so much. */
  readonly chosenIndex: number;
  readonly appliedIndex: number;
  /** The last slot with a vote, and the last up to which all are on this disk. */
  readonly lastIndex: number;
  readonly durableIndex: number;
  /** The last slot in the newest snapshot, 0 for none. */
  readonly snapshotIndex: number;
  /** On a leader: how far each other member has come, and how long ago it last answered. Empty on other nodes. */
  readonly followers: readonly { readonly id: NodeId; readonly matchIndex: number; readonly silentMs: number }[];
}

/** The driver's health, or that no leader is known, or that this node is behind: it is live then, and not ready. */
export interface MultiPaxosHealth extends Omit<Health, 'reasons'> {
  readonly reasons: readonly { readonly code: HealthReason['code'] | 'no-leader'; readonly detail: string }[];
}

/**
 * One node of a log that Paxos keeps: a state machine, a transport and a storage, kept in step with the others'.
 *
 *     propose ──► leader ──► disks of a quorum ──► state machine of each node ──► answer
 *
 * Its calls are those of `RaftNode`. From the start on, transport and storage belong to the node, and are closed with it.
 */
export class MultiPaxosNode extends LogNode<MultiPaxosTypes, MultiPaxosRefusal, MultiPaxosNodeEvents> {
  private readonly snapshots: Storage['snapshots'];

  /**
   * Begins a new log together with the other `members`, each of which does the same, once. Rejects with `AlreadyBegun` on a disk
   * where this node has begun, with `RangeError` or `TypeError` naming a bad option, and with `NonIntersectingQuorums`; transport and
   * storage are then the caller's to close, and nothing was written.
   */
  static async bootstrap(options: MultiPaxosNodeOptions): Promise<MultiPaxosNode> {
    const { id, incarnation = 1, members } = checkNames(options);
    if (!Array.isArray(members)) throw wrongType('members', 'an array of { id }', members);
    const self = members.find((member: FirstMember | null) => member?.id === id) as FirstMember | undefined;
    if (self === undefined)
      throw outOfRange(
        'members',
        `a list with this node, ${String(id)}, in it`,
        members.map((each) => each?.id).join(),
      );
    if ((self.incarnation ?? 1) !== incarnation)
      throw outOfRange('incarnation', `${self.incarnation ?? 1}, as in members`, incarnation);
    return MultiPaxosNode.start(options, pickOptions(options, LOG_GROUP_NAMES), 'bootstrap');
  }

  /**
   * Starts a node for a log that runs. Its disk is empty, and it waits until a leader is asked for members with it. Open its
   * transport with the present members as peers. Where the disk takes the place of another of this id, `incarnation` is higher than that
   * one's. Rejects as `bootstrap`.
   */
  static async join(options: MultiPaxosRestartOptions): Promise<MultiPaxosNode> {
    return MultiPaxosNode.start(options, { cluster: checkNames(options).cluster }, 'join');
  }

  /**
   * Goes on from the disk: its members and its log are there. Rejects with `NotBegun` on an empty one, with `WrongDisk` on one of
   * another node or log, with `AcceptorStateLost` where the state machine is ahead of a sound log or the file of a snapshot is gone, else as
   * `bootstrap`. A disk that has lost records is brought up to date by the leader.
   */
  static async restart(options: MultiPaxosRestartOptions): Promise<MultiPaxosNode> {
    return MultiPaxosNode.start(options, { cluster: checkNames(options).cluster }, 'restart');
  }

  private static async start(
    given: MultiPaxosRestartOptions,
    group: MultiPaxosGroup,
    how: 'bootstrap' | 'join' | 'restart',
  ): Promise<MultiPaxosNode> {
    const protocol = multiPaxos(group);
    const options = withinParts(given, withDefaults(pickOptions(given, LOG_OPTION_NAMES)));
    // The driver refuses commands by the same limit, and names it.
    const driver = await beginLog<MultiPaxosTypes>(
      { ...given, commandBytes: options.commandBytes },
      {
        how,
        protocol: fitting(protocol, given.storage?.maxRecordBytes),
        options,
        hasBegun: (core: CoreOf<MultiPaxosTypes>) => hasBegun((core as MultiPaxosCore).state),
        face: 'MultiPaxosNode',
      },
    );
    return new MultiPaxosNode(driver, given);
  }

  private constructor(driver: Driver<MultiPaxosTypes>, { stateMachine, storage }: MultiPaxosRestartOptions) {
    super({
      driver,
      stateMachine,
      events: ['role', 'snapshot', 'configuration', 'damage', 'transfer'],
      hasRoom: () => hasRoom(this.core.state),
    });
    this.snapshots = storage.snapshots;
  }

  /**
   * Asks the leader for these members. New voters catch up first, and vote from a later slot on. Resolves once the new members decide
   * by themselves, so that the others can be stopped; or with why not. After an abort the change goes on.
   */
  async changeMembers(target: LogTarget, options: AskOptions = {}): Promise<MultiPaxosChangeResult> {
    const copy = copyTarget(target);
    const make = (ref: Ref) => ({ type: 'changeMembers', ref, target: copy }) as const;
    const answer = (await this.driver.ask(
      make,
      callOptions('MultiPaxosNode.changeMembers', options),
    )) as MultiPaxosChangeResult;
    if (answer.outcome !== 'not-caught-up') return answer;
    const known = this.driver.status().troubles.filter(({ peer }) => answer.members.includes(peer));
    return { ...answer, reasons: Object.fromEntries(known.map(({ peer, detail }) => [peer, detail])) };
  }

  /** Gives up a change of members that is not proposed yet. */
  async cancelChange(options: AskOptions = {}): Promise<MultiPaxosChangeResult> {
    return (await this.driver.ask(
      (ref) => ({ type: 'cancelChange', ref }),
      callOptions('MultiPaxosNode.cancelChange', options),
    )) as MultiPaxosChangeResult;
  }

  /**
   * Hands leadership to this voter once it has everything that is chosen. Meanwhile proposals are answered `transferring`; after the longest
   * election timeout it is given up.
   */
  async transferLeadership(to: NodeId, options: AskOptions = {}): Promise<MultiPaxosTransferResult> {
    // The core's refusal quotes `to`, and an object without a text would throw there and stop the node.
    const id = Object(to) === to ? Object.prototype.toString.call(to) : to;
    return (await this.driver.ask(
      (ref) => ({ type: 'transfer', ref, to: id }),
      callOptions('MultiPaxosNode.transferLeadership', options),
    )) as MultiPaxosTransferResult;
  }

  /**
   * A file with all that was chosen when this was called, for a new log: `openLogBackup` and `restoreLog` make one of it. Works on every node, and
   * takes a snapshot for it if the newest is older.
   */
  async backup(options: AskOptions = {}): Promise<MultiPaxosBackupResult> {
    const { driver, snapshots } = this;
    const parts = { node: this, newest: () => this.core.state.snapshot, snapshots, ended: driver.ended };
    const headOf = (snapshot: LogSnapshot): Uint8Array => encodeLogBackupHead(this.core.state, snapshot);
    const backup = await backUpLog<LogSnapshot>({ ...parts, headOf }, callOptions('MultiPaxosNode.backup', options));
    if (backup.outcome !== 'backed-up') return backup;
    const { snapshot, ...file } = backup;
    return { ...file, index: snapshot.index, members: snapshot.eras.at(-1)!.members };
  }

  /** Figures as of now. */
  status(): MultiPaxosStatus {
    const driver = this.driver.status();
    const s = this.core.state;
    const isRunning = driver.state === 'running';
    // A node that runs always has a deadline.
    const now = this.core.deadline() - (driver.timeoutInMs ?? 0);
    const peers = isRunning && s.leading !== null ? s.leading.peers : [];
    return {
      ...driver,
      cluster: s.identity.cluster,
      members: newestEra(s)?.members ?? null,
      incarnation: s.settings.incarnation,
      role: isRunning ? s.role : 'follower',
      leader: isRunning ? s.leader : null,
      ballot: s.promised,
      chosenIndex: s.chosenIndex,
      appliedIndex: s.appliedIndex,
      lastIndex: s.log.lastIndex,
      durableIndex: s.storedIndex,
      snapshotIndex: s.snapshot?.index ?? 0,
      followers: Array.from(peers, ([id, { matchIndex, heardAt }]) => ({ id, matchIndex, silentMs: now - heardAt })),
    };
  }

  /** Whether the node is of use, and if not, why. */
  health(): MultiPaxosHealth {
    const health = this.driver.health();
    const { state } = this.core;
    const reason =
      state.leader === null
        ? ({
            code: 'no-leader',
            detail: 'no leader is known: an election is under way, or no quorum is reached',
          } as const)
        : isBehind(state)
          ? ({ code: 'lagging', detail: 'the leader is bringing this node up to date' } as const)
          : partsOf(state.disk).since > 0 && !mayLead(state)
            ? ({
                code: 'log-damaged',
                detail: 'its disk was damaged, and it votes again once the leader has named it anew',
              } as const)
            : null;
    if (!health.live || reason === null || health.reasons.some(({ code }) => code === reason.code)) return health;
    return { ...health, ready: false, reasons: [...health.reasons, reason] };
  }

  private get core(): MultiPaxosCore {
    return this.driver.core as MultiPaxosCore;
  }
}

/** Whether a node has begun on this disk. One that was damaged has. */
const hasBegun = ({ durable, disk }: Readonly<LogState>): boolean => durable.mark !== null || partsOf(disk).since > 0;
