/**
 * A replicated key-value store that runs inside your process, with etcd's data model: transactions, watches and leases,
 * and on top of them distributed locks, leader election and service discovery. Start with {@link openKv}.
 *
 * @module
 */
export { WrongBackup } from '@dsys/raft';
export { type RestoreOptions, type RestoreResult, restoreKv } from './driver/backup/backup-restore.ts';
export type { BackupProgress, BackupSourceOptions } from './driver/backup/backup-source.ts';
export { type EtcdSnapshot, exportEtcdSnapshot } from './driver/backup/backup-to-etcd.ts';
export { type KvOptions, openKv } from './driver/open.ts';
export * from './portable.ts';
