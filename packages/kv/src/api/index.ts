/** The public exports of the API and the recipes. */
export type { BackgroundOptions } from '../recipes/background.js';
export type { Instance, RegisterOptions, Registration } from '../recipes/discovery.js';
export type { Election, Leadership } from '../recipes/election.js';
export type { ContenderInfo, InspectOptions, JobInfo, LockInfo, ServiceInfo } from '../recipes/inspection.js';
export { JobError, type JobErrorCode } from '../recipes/jobs/job-error.js';
export type * from '../recipes/jobs/types.js';
export type { LiveView } from '../recipes/live-view.js';
export type { Lock, LockOptions, Ownership } from '../recipes/lock.js';
export type { Mirror } from '../recipes/mirror.js';
export type { Permit, Semaphore } from '../recipes/semaphore.js';
export type { Bytes } from './bytes.js';
export { Entry } from './entry.js';
export { Kv } from './kv.js';
export { type Lease, LeaseEnded, type LeaseEndedCode, type LeaseOptions, type LeaseTiming } from './lease.js';
export { KvNamespace } from './namespace.js';
export type * from './transaction-types.js';
export type * from './types.js';
export type { WatchEvent, Watcher, WatchOptions } from './watch.js';
