/** The part of a consensus protocol that a service uses. `RaftNode` and `MultiPaxosNode` both provide it. */
import { outOfRange } from '@dsys/codec';
import type { NodeId, Transport } from '@dsys/transport';
import type { CloseOptions, Storage } from '@dsys/wal';
import type { CallOptions } from '../driver/requests/admission.ts';
import type { RescueResult } from '../driver/snapshots/rescue-backup.ts';
import type { LogView } from '../driver/storage/log-view.ts';
import type { ServiceHealth } from '../driver/telemetry/health.ts';
import type { Peer } from '../protocol/output.ts';
import type { StateMachine } from '../protocol/state-machine.ts';

/** A member in a protocol's configuration. */
export interface ConfiguredMember extends Peer {
  /** Generation number of the member's disk. */
  readonly incarnation: number;
}

/** The voters and learners of a protocol. */
export interface Configuration {
  /** The members that vote. */
  readonly voters: readonly ConfiguredMember[];
  /** The members that only receive the log. */
  readonly learners: readonly ConfiguredMember[];
}

/** The status fields that a service reads. */
export interface ServiceNodeStatus {
  /** The leader, or `null` if none is known. */
  readonly leader: NodeId | null;
  /** Index of the last entry in the node's log. */
  readonly lastIndex?: number;
  /** Index of the last entry that the state machine has applied. */
  readonly appliedIndex?: number;
  /** The latest configuration, or `null` if the node has not received one. */
  readonly members: Configuration | null;
  /** Index of the log entry that set `members`. It is at most 1 for the initial configuration. */
  readonly configurationIndex?: number;
  /** The index of the last entry that is durable on this node. */
  readonly durableIndex?: number;
  /** In Raft, the current term. */
  readonly term?: number;
  /** In Raft, the highest index that this node knows to be committed. */
  readonly commitIndex?: number;
  /** In Multi-Paxos, the index up to which this node knows all entries to be chosen. */
  readonly chosenIndex?: number;
  /** Bytes written so far of the snapshot that is being taken. */
  readonly snapshotWrittenBytes?: number;
  /** On the leader, each other member's progress and the time since its last response. */
  readonly followers: readonly { readonly id: NodeId; readonly matchIndex: number; readonly silentMs: number }[];
}

/** The methods of a running node that a service calls. */
export interface ServiceNode {
  /** Appends a command to the log. Only `applied` and `unknown` mean that it may be there. */
  propose(
    command: Uint8Array,
    options?: object,
  ): Promise<{ readonly outcome: string; readonly answer?: Uint8Array; readonly commandBytes?: number }>;
  /** Resolves with `readable` once the local state machine is up to date. */
  read(options: CallOptions): Promise<{ readonly outcome: string }>;
  /** Resolves with `changed` once the configuration is committed. It must not remove a voter that a quorum needs. */
  changeMembers(target: Configuration, options: CallOptions): Promise<{ readonly outcome: string }>;
  /** @internal Replaces `changeMembers` for the changes in the registry. It omits the checks for other callers. */
  changeRegisteredMembers?: ServiceNode['changeMembers'];
  /** Cancels the membership change in progress, unless it can no longer be undone. */
  cancelChange?(options: CallOptions): Promise<{ readonly outcome: string }>;
  /** Makes another voter the leader. */
  transferLeadership(to: NodeId, options: CallOptions): Promise<{ readonly outcome: string }>;
  /** @internal On the leader, returns the latest heartbeat round that a member has acknowledged. */
  ackedRoundOf?(id: NodeId): number;
  /** Requests a snapshot of the applied state. A `snapshot` event reports the result. */
  takeSnapshot?(): void;
  /** @internal Without it, a member can neither verify its replay nor wait for a snapshot. */
  logView?(): LogView;
  /** @internal Returns the current term or ballot if this node leads it without lease reads, and otherwise null. */
  leaseFreeEpoch?(): readonly number[] | null;
  /** @internal Reports the loss of a leader whose `leaseFreeEpoch` returned `epoch`. A stopped node ignores it. */
  hintLeaderDown?(leader: NodeId, epoch: readonly number[]): void;
  /** Backs up the applied state from memory, without a disk or a quorum. */
  rescueBackup?(options: CallOptions): Promise<RescueResult>;
  /** @internal Extends the detail of the health reason `directory-missing`. */
  addDirectoryRemedy?(remedy: (directory: string) => string): void;
  /** @internal Sets the data directory that a `SafetyViolation` names. */
  setDirectory?(directory: string | undefined): void;
  /** @internal Reports that the whole cluster may be starting. `term` is the node's term at its start. */
  hintStarting?(term: number): void;
  /** Returns the current status. */
  status(): ServiceNodeStatus;
  /** Returns liveness and readiness. */
  health(): ServiceHealth;
  /** Subscribes to an event. */
  on(
    name: 'role' | 'configuration' | 'snapshot' | 'closing' | 'failed',
    listener: (event: unknown) => void,
  ): () => void;
  /** Stops the node, and closes its transport and storage. */
  close(options?: CloseOptions): Promise<void>;
}

/** The options that a service passes to a node, in addition to the user's `nodeOptions`. */
export interface ServiceNodeOptions {
  /** The cluster name. */
  readonly cluster: string;
  /** The node's ID. */
  readonly id: NodeId;
  /** Generation number of the node's disk. */
  readonly incarnation: number;
  /** The initial members. Only `bootstrap` uses them. */
  readonly members: readonly Peer[];
  /** The node's channel of the peer transport. */
  readonly transport: Transport;
  /** The node's log and snapshots. */
  readonly storage: Storage;
  /** The service's state machine. */
  readonly stateMachine: StateMachine;
}

/** The start methods of a node class. */
export interface ServiceProtocol<N extends ServiceNode> {
  /** @internal The CLI's command family, unless it is `raft`. */
  readonly family?: string;
  /** @internal Maximum number of characters in a member's address, if the protocol allows fewer than a service does. */
  readonly maxAddressLength?: number;
  /** @internal The names of the node's options, so that a service can check `nodeOptions` before it starts. */
  readonly optionNames?: Readonly<Record<string, unknown>>;
  /** Starts an initial member on empty storage. */
  bootstrap(options: ServiceNodeOptions): Promise<N>;
  /** Starts a node on empty storage, to be added by the leader. */
  join(options: ServiceNodeOptions): Promise<N>;
  /** Starts a node from its storage, or rejects with `NotInitialized`. */
  restart(options: ServiceNodeOptions): Promise<N>;
}

/** Returns all members of a node's latest configuration. */
export function configuredMembers(node: Pick<ServiceNode, 'status'>): ConfiguredMember[] {
  const { voters = [], learners = [] } = node.status().members ?? {};
  return [...voters, ...learners];
}

/** Throws if a protocol would refuse this address in its configuration, so that the member could never join. */
export function checkAddressLength(option: string, address: string, maxLength: number): void {
  if (address.length > maxLength) throw outOfRange(option, `at most ${maxLength} characters`, address.length);
}
