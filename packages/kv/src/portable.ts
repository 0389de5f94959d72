/** The exports of the main entry point that are the same on Node.js and in browsers. */
export { joinMetrics, type MemberInfo, NotApplied, OutcomeUnknown, StartupFailed } from '@dsys/core/service';
export * from './api/index.ts';
export type * from './backend.ts';
export type { KvBackup } from './driver/backup/backup.ts';
export { KvMember, type KvStatus } from './driver/kv-member.ts';
export type * from './driver/local-backend.ts';
export type { HistoryOptions, InMemoryOptions, StoreOptions, WatchQueueOptions } from './driver/options.ts';
export { Compacted, KvError, type KvErrorCode, WatchStalled } from './errors.ts';
export type * from './model.ts';
export { cron } from './recipes/jobs/cron.ts';
