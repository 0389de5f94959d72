/**
 * The Raft consensus algorithm: leader election, log replication, snapshots, membership changes and linearizable reads.
 *
 * This entry point has the protocol core ({@link raft}), which does no I/O, along with client sessions, codecs and
 * recovery tools. To run a node in a service, use `RaftNode` from `@dsys/raft/driver`.
 *
 * @module
 */
export { type BufferedStateMachine, withBufferedSnapshots } from '@dsys/core';
export {
  ClientSession,
  type ClientSessionOptions,
  decodeCommand,
  decodeResult,
  encodeCommand,
  type SessionCommand,
  type SessionMachine,
  type SessionOptions,
  type SessionResult,
  type SynchronousMachine,
  sessionMachine,
  withSessions,
} from '@dsys/core/sessions';
export { advertisedAddress, checkAddresses, isLocalAddress } from './addresses.js';
export { type Backup, encodeBackupHead, openBackup, WrongBackup } from './backup.js';
export type { Pace } from './catch-up-throttle.js';
export { decodeConfiguration, encodeConfiguration } from './codec/configuration.js';
export { decodeMessage, encodeMessage } from './codec/messages.js';
export { decodeRecord, encodeRecords } from './codec/records.js';
export type { Configuration, Member } from './configuration.js';
export { RaftCore } from './core.js';
export type { Doubt } from './corruption-recovery.js';
export { addressTrouble, isOwnMachine, type RaftWords, type Survived, toldAddress } from './deprecated.js';
export {
  DamagedSurvivor,
  type RecoveryResult,
  recoverFromSurvivor,
  type SurvivorOptions,
} from './disaster-recovery.js';
export { type DiskState, readDisk } from './disk.js';
export type { EntryKind, LogEntry } from './entry.js';
export type { Leading } from './leader-state.js';
export type { LogBase, RaftLog } from './log.js';
export type { Target } from './membership-plan.js';
export type {
  AppendEntries,
  AppendEntriesResult,
  DoubtResult,
  InDoubt,
  InstallSnapshot,
  InstallSnapshotResult,
  PreVote,
  PreVoteResult,
  RaftMessage,
  ReadIndex,
  ReadIndexResult,
  RequestVote,
  TimeoutNow,
  Vote,
} from './message.js';
export type { RaftGroup, RaftOptions, Settings, TuningOptions } from './options.js';
export type { Progress } from './progress.js';
export { raft } from './protocol.js';
export type { Identity, RaftRecord } from './record.js';
export { MissingSnapshot, WrongDisk } from './recover.js';
export { ImpossibleLog, type Mark, NewerDisk } from './replay.js';
export type { SnapshotPoint } from './snapshot-point.js';
export type {
  CatchUp,
  Change,
  InFlight,
  Leaving,
  PendingRead,
  Question,
  RaftState,
  Receiving,
  Saved,
  Sending,
  Transfer,
  Waiting,
} from './state.js';
export type { RaftAnswer, RaftEvent, RaftInput, RaftTypes, Refused, Role } from './types.js';
export type { Version, VersionAt } from './version.js';
