/**
 * The Paxos family of consensus algorithms: single-decree Paxos, Fast Paxos, Multi-Paxos and CASPaxos.
 *
 * This entry point has the protocols without I/O, the quorum systems, and readers for storage and backups. To run a
 * node, use `@dsys/paxos/driver`.
 *
 * @module
 */
export { type Ballot, compareBallots } from './ballot.js';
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
export { type Choice, choose, type Vote } from './choose.js';
export { PaxosCore } from './core.js';
export {
  type CasWords,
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
export { type DiskState, readDisk } from './disk.js';
export { type FastQuorumSizes, fastQuorumSizes } from './fast-quorums.js';
export type { Instance, PaxosInstance } from './instance.js';
export type { PaxosMessage } from './message.js';
export {
  AcceptorStateLost,
  type Attempt as LogAttempt,
  type Change,
  type Era,
  type FirstMember,
  type GivenMember,
  type GivenMembers,
  type Group,
  type InFlight,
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
export type { PaxosOptions, Settings } from './options.js';
export { paxos } from './protocol.js';
export {
  type Counted,
  type Grid,
  hasQuorum,
  type Listed,
  type Majority,
  type QuorumSystem,
  type Weighted,
} from './quorums.js';
export type { PaxosRecord } from './record.js';
export { QuorumConfigMismatch } from './recover.js';
export { type RegisterDiskState, readRegisterDisk } from './register-disk.js';
export { NewerDisk } from './replay.js';
export type { Attempt, PaxosState, Saved, Waiting } from './state.js';
export type { PaxosAnswer, PaxosEvent, PaxosInput, PaxosTypes } from './types.js';
