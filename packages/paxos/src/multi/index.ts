/** Exports of Multi-Paxos. */

export { MultiPaxosCore } from './core.ts';
export type {
  ConfigurationEpoch,
  LogMember,
  LogMembers,
  MemberInput,
  MembersInput,
} from './membership/configuration.ts';
export type { InitialMember, MultiPaxosGroup } from './membership/group.ts';
export type { LogMessage, LogMessageBody, MessageHead } from './message.ts';
export type { MultiPaxosCoreOptions, MultiPaxosOptions } from './options.ts';
export { multiPaxos } from './protocol.ts';
export type { LogSnapshot, SlotEntry } from './replication/entry.ts';
export { type LogBackup, openLogBackup, WrongLogBackup } from './snapshots/backup.ts';
export type { LogState } from './state.ts';
export { type LogDiskState, readLogDisk } from './storage/disk.ts';
export type { LogRecord } from './storage/record.ts';
export { AcceptorStateLost } from './storage/recover.ts';
export type {
  LogRole,
  LogTarget,
  MultiPaxosAnswer,
  MultiPaxosEvent,
  MultiPaxosInput,
  MultiPaxosTypes,
  Refused,
} from './types.ts';
