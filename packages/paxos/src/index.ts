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
  type CasChangeAnswer,
  type CasCoreOptions,
  type CasEvent,
  type CasGroup,
  type CasInput,
  type CasMember,
  type CasMembers,
  type CasMessage,
  type CasOptions,
  type CasPart,
  CasPaxosCore,
  type CasRecord,
  type CasRequest,
  type CasTarget,
  type CasTypes,
  type CasVote,
  type ChangeFunction,
  type Changes,
  casPaxos,
  encodeRequest,
  openRegisterBackup,
  type RegisterBackup,
  type Run,
  WrongRegisterBackup,
} from './cas/index.js';
export {
  checkQuorums,
  type DisjointQuorums,
  disjointQuorums,
  intersects,
  NonIntersectingQuorums,
} from './disjoint-quorums.js';
export { NewerDisk, QuorumConfigMismatch } from './errors.js';
export { type FastQuorumSizes, fastQuorumSizes } from './fast-quorums.js';
export type { PaxosInstance } from './instance.js';
export {
  AcceptorStateLost,
  type ConfigurationEpoch,
  type InitialMember,
  type LogBackup,
  type LogDiskState,
  type LogMember,
  type LogMembers,
  type LogMessage,
  type LogMessageBody,
  type LogRecord,
  type LogRole,
  type LogSnapshot,
  type LogTarget,
  type MemberInput,
  type MembersInput,
  type MessageHead,
  type MultiPaxosAnswer,
  MultiPaxosCore,
  type MultiPaxosCoreOptions,
  type MultiPaxosEvent,
  type MultiPaxosGroup,
  type MultiPaxosInput,
  type MultiPaxosOptions,
  type MultiPaxosTypes,
  multiPaxos,
  openLogBackup,
  type Refused as RefusedChange,
  readLogDisk,
  type SlotEntry,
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
export type { PaxosCoreOptions, PaxosOptions } from './single/options.js';
export { paxos } from './single/protocol.js';
export type { PaxosRecord } from './single/record.js';
export type { PaxosAnswer, PaxosEvent, PaxosInput, PaxosTypes } from './single/types.js';

// Internal exports, which are not a stable API.

export type { CasAttempt, Cell, Work } from './cas/index.js';
export type { LogState } from './multi/index.js';
export type { PaxosState } from './single/state.js';
