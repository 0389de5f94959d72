/**
 * A replicated key-value store that runs inside your process, with etcd's data model: transactions, watches and leases,
 * and on top of them distributed locks, leader election and service discovery. Start with {@link openKv}.
 *
 * @module
 */
export { WrongBackup } from '@dsys/raft';
export { type RestoreOptions, type RestoreResult, restoreKv } from './driver/backup/backup-restore.js';
export type { BackupProgress, BackupSourceOptions } from './driver/backup/backup-source.js';
export { type EtcdSnapshot, exportEtcdSnapshot } from './driver/backup/backup-to-etcd.js';
export { type KvOptions, openKv } from './driver/open.js';
export * from './portable.js';
