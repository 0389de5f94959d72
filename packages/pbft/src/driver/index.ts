/**
 * Runs PBFT in a service. {@link PbftNode} is one replica over any transport and storage, and {@link serveClients} is
 * its client endpoint.
 *
 * @module
 */

export type { BackupResult } from './backup.js';
export { openBackup, type PbftBackup, type RestoreReplicaOptions, restoreReplica, WrongBackup } from './backup-file.js';
export type { Clients } from './client-keys.js';
export { type ServeClientsOptions, serveClients } from './client-server.js';
export type { PbftHealth, PbftHealthReason, PbftStatus } from './health.js';
export { PbftNode, type PbftNodeEvents, type PbftNodeOptions, type RequestResult } from './pbft-node.js';
export { WrongKey } from './replica-keys.js';
