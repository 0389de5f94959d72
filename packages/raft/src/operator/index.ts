/**
 * The HTTP admin API of a Raft node: status, health probes, membership changes, leadership transfer and backups. `dsys
 * raft` uses it.
 *
 * It has no authentication. Bind it to localhost, or serve it over mutual TLS.
 *
 * @module
 */
export type { IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export { operatorHandler, operatorListener } from './routes.js';
export type { OperatorStatus } from './status.js';
