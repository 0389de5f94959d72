/** The exports of the main entry point that are the same on Node.js and in browsers. */
export { joinMetrics, type MemberInfo, NotApplied, OutcomeUnknown, StartupFailed } from '@dsys/core/service';
export * from './api/index.js';
export type * from './backend.js';
export type { KvBackup } from './driver/backup/backup.js';
export { KvMember, type KvStatus } from './driver/kv-member.js';
export type * from './driver/local-backend.js';
export type { HistoryOptions, InMemoryOptions, StoreOptions, WatchQueueOptions } from './driver/options.js';
export { Compacted, KvError, type KvErrorCode, WatchStalled } from './errors.js';
export type * from './model.js';
export { cron } from './recipes/jobs/cron.js';
