/**
 * Runs PBFT in a service. {@link PbftNode} is one replica over any transport and storage, and {@link serveClients} is
 * its client endpoint.
 *
 * @module
 */

export type { BackupResult } from './backup.ts';
export { openBackup, type PbftBackup, type RestoreReplicaOptions, restoreReplica, WrongBackup } from './backup-file.ts';
export type { Clients } from './client-keys.ts';
export { type ServeClientsOptions, serveClients } from './client-server.ts';
export type { PbftHealth, PbftHealthReason, PbftStatus } from './health.ts';
export { PbftNode, type PbftNodeEvents, type PbftNodeOptions, type RequestResult } from './pbft-node.ts';
export { WrongKey } from './replica-keys.ts';
