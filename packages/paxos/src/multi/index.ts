/** Exports of Multi-Paxos. */

export { MultiPaxosCore } from './core.js';
export type {
  ConfigurationEpoch,
  LogMember,
  LogMembers,
  MemberInput,
  MembersInput,
} from './membership/configuration.js';
export type { InitialMember, MultiPaxosGroup } from './membership/group.js';
export type { LogMessage, LogMessageBody, MessageHead } from './message.js';
export type { MultiPaxosCoreOptions, MultiPaxosOptions } from './options.js';
export { multiPaxos } from './protocol.js';
export type { LogSnapshot, SlotEntry } from './replication/entry.js';
export { type LogBackup, openLogBackup, WrongLogBackup } from './snapshots/backup.js';
export type { LogState } from './state.js';
export { type LogDiskState, readLogDisk } from './storage/disk.js';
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
