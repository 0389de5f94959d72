/**
 * The Paxos family of consensus algorithms: single-decree Paxos, Fast Paxos, Multi-Paxos and CASPaxos.
 *
 * This entry point has the protocols without I/O, the quorum systems, and readers for storage and backups. To run a
 * node, use `@dsys/paxos/driver`.
 *
 * @module
 */
export { type BufferedStateMachine, withBufferedSnapshots } from '@dsys/core';
export { type Ballot, compareBallots } from './ballot.js';
export { type RegisterDiskState, readRegisterDisk } from './cas/disk.js';
export {
  type CasAnswer,
  type CasAttempt,
  type CasChangeAnswer,
  type CasEvent,
  type CasGroup,
  type CasInput,
  type CasMember,
  type CasMembers,
  type CasMembersChange,
  type CasMessage,
  type CasOptions,
  type CasPart,
  CasPaxosCore,
  type CasRecord,
  type CasRequest,
  type CasSettings,
  type CasState,
  type CasTarget,
  type CasTry,
  type CasTypes,
  type CasVote,
  type CasWrite,
  type CasWritten,
  type Cell,
  type ChangeFunction,
  type Changes,
  type CheckedGroup,
  type Clearing,
  casPaxos,
  encodeRequest,
  openRegisterBackup,
  type Pending,
  type RegisterBackup,
  type Run,
  type Slot,
  type Work,
  WrongRegisterBackup,
} from './cas/index.js';
export {
  type CasWords,
  type Counted,
  type Era,
  type FirstMember,
  type GivenMember,
  type GivenMembers,
  type Listed,
  LostVotes,
  type MultiPaxosWords,
  OtherQuorums,
  type PaxosWords,
  QuorumsMissEachOther,
  type Said,
} from './deprecated.js';
export {
  checkQuorums,
  type DisjointQuorums,
  disjointQuorums,
  intersects,
  NonIntersectingQuorums,
} from './disjoint-quorums.js';
export { NewerDisk, QuorumConfigMismatch } from './errors.js';
export { type FastQuorumSizes, fastQuorumSizes } from './fast-quorums.js';
export type { Instance, PaxosInstance } from './instance.js';
export {
  AcceptorStateLost,
  type Attempt as LogAttempt,
  type Change,
  type ConfigurationEpoch,
  type Group,
  type InFlight,
  type InitialMember,
  type Leading,
  type LogBackup,
  type LogBase,
  type LogDiskState,
  type LogMember,
  type LogMembers,
  type LogMessage,
  type LogMessageBody,
  type LogRecord,
  type LogRole,
  type LogSettings,
  type LogSnapshot,
  type LogState,
  type LogTarget,
  type Mark,
  type MemberInput,
  type MembersInput,
  type MessageHead,
  type MultiPaxosAnswer,
  MultiPaxosCore,
  type MultiPaxosEvent,
  type MultiPaxosGroup,
  type MultiPaxosInput,
  type MultiPaxosOptions,
  type MultiPaxosTypes,
  multiPaxos,
  openLogBackup,
  type Peer,
  type PendingRead,
  type Question,
  type Refused as RefusedChange,
  readLogDisk,
  type SlotEntry,
  SlotLog,
  type Waiting as WaitingCommand,
  type Written,
  WrongLogBackup,
} from './multi/index.js';
export {
  type ExplicitQuorums,
  type Grid,
  hasQuorum,
  type Majority,
  type QuorumSystem,
  type ThresholdQuorums,
  type Weighted,
} from './quorums.js';
export { type Choice, choose, type Vote } from './single/choose.js';
export { PaxosCore } from './single/core.js';
export { type DiskState, readDisk } from './single/disk.js';
export type { PaxosMessage } from './single/message.js';
export type { PaxosOptions, Settings } from './single/options.js';
export { paxos } from './single/protocol.js';
export type { PaxosRecord } from './single/record.js';
export type { Attempt, PaxosState, Saved, Waiting } from './single/state.js';
export type { PaxosAnswer, PaxosEvent, PaxosInput, PaxosTypes } from './single/types.js';
