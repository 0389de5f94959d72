/**
 * The Paxos family of consensus algorithms: single-decree Paxos, Fast Paxos, Multi-Paxos and CASPaxos.
 *
 * This entry point has the protocols without I/O, the quorum systems, and readers for storage and backups. To run a
 * node, use `@dsys/paxos/driver`.
 *
 * @module
 */
export { type BufferedStateMachine, withBufferedSnapshots } from '@dsys/core';
export { type Ballot, compareBallots } from './ballot.ts';
export { type RegisterDiskState, readRegisterDisk } from './cas/disk.ts';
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
} from './cas/index.ts';
export {
  checkQuorums,
  type DisjointQuorums,
  disjointQuorums,
  intersects,
  NonIntersectingQuorums,
} from './disjoint-quorums.ts';
export { NewerDisk, QuorumConfigMismatch } from './errors.ts';
export { type FastQuorumSizes, fastQuorumSizes } from './fast-quorums.ts';
export type { PaxosInstance } from './instance.ts';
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
} from './multi/index.ts';
export {
  type ExplicitQuorums,
  type Grid,
  hasQuorum,
  type Majority,
  type QuorumSystem,
  type ThresholdQuorums,
  type Weighted,
} from './quorums.ts';
export { type Choice, choose, type Vote } from './single/choose.ts';
export { PaxosCore } from './single/core.ts';
export { type DiskState, readDisk } from './single/disk.ts';
export type { PaxosMessage } from './single/message.ts';
export type { PaxosCoreOptions, PaxosOptions } from './single/options.ts';
export { paxos } from './single/protocol.ts';
export type { PaxosRecord } from './single/record.ts';
export type { PaxosAnswer, PaxosEvent, PaxosInput, PaxosTypes } from './single/types.ts';

// Internal exports, which are not a stable API.

export type { CasAttempt, Cell, Work } from './cas/index.ts';
export type { LogState } from './multi/index.ts';
export type { PaxosState } from './single/state.ts';
