/** Exports of Multi-Paxos. */

export { MultiPaxosCore } from './core.js';
export type { Leading, Peer, Waiting } from './election/leader-state.js';
export type { Attempt } from './election/phase1.js';
export type {
  ConfigurationEpoch,
  LogMember,
  LogMembers,
  MemberInput,
  MembersInput,
} from './membership/configuration.js';
export type { Group, InitialMember, MultiPaxosGroup } from './membership/group.js';
export type { Change } from './membership/membership-change.js';
export type { LogMessage, LogMessageBody, MessageHead } from './message.js';
export type { LogSettings, MultiPaxosCoreOptions, MultiPaxosOptions } from './options.js';
export { multiPaxos } from './protocol.js';
export type { LogSnapshot, SlotEntry } from './replication/entry.js';
export type { PendingRead, Question } from './replication/reads.js';
export { type LogBase, SlotLog } from './replication/slot-log.js';
export { type LogBackup, openLogBackup, WrongLogBackup } from './snapshots/backup.js';
export type { LogState } from './state.js';
export { type LogDiskState, readLogDisk } from './storage/disk.js';
export type { InFlight, Mark, Written } from './storage/durability.js';
export type { LogRecord } from './storage/record.js';
export { AcceptorStateLost } from './storage/recover.js';
export type {
  LogRole,
  LogTarget,
  MultiPaxosAnswer,
  MultiPaxosEvent,
  MultiPaxosInput,
  MultiPaxosTypes,
  Refused,
} from './types.js';
