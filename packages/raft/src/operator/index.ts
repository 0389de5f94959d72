/**
 * The HTTP admin API of a Raft node: status, health probes, membership changes, leadership transfer and backups. `dsys
 * raft` uses it.
 *
 * Requests are not authenticated unless the `token` option is set or the server requires client certificates.
 *
 * @module
 */
export type { AdminOptions, IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export { operatorHandler, operatorListener } from './routes.ts';
export type { OperatorStatus } from './status.ts';
