/** Exports of Multi-Paxos. */
export { type LogBackup, openLogBackup, WrongLogBackup } from './backup.js';
export { MultiPaxosCore } from './core.js';
export { type LogDiskState, readLogDisk } from './disk.js';
export type { LogSnapshot, SlotEntry } from './entry.js';
export type { Group, InitialMember, MultiPaxosGroup } from './group.js';
export type { ConfigurationEpoch, LogMember, LogMembers, MemberInput, MembersInput } from './members.js';
export type { LogMessage, LogMessageBody, MessageHead } from './message.js';
export type { LogSettings, MultiPaxosOptions } from './options.js';
export { multiPaxos } from './protocol.js';
export type { LogRecord } from './record.js';
export { AcceptorStateLost } from './recover.js';
export { type LogBase, SlotLog } from './slot-log.js';
export type {
  Attempt,
  Change,
  InFlight,
  Leading,
  LogState,
  Mark,
  Peer,
  PendingRead,
  Question,
  Waiting,
  Written,
} from './state.js';
export type {
  LogRole,
  LogTarget,
  MultiPaxosAnswer,
  MultiPaxosEvent,
  MultiPaxosInput,
  MultiPaxosTypes,
  Refused,
} from './types.js';
