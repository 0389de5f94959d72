/**
 * HTTP admin API for Paxos nodes: status, health probes, backups and membership changes.
 *
 * Requests are not authenticated unless the `token` option is set or the server requires client certificates.
 *
 * @module
 */
export type { AdminOptions, IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export type { CasOperatorStatus } from './cas-routes.ts';
export type { LogOperatorStatus } from './log-routes.ts';
export { type OperatorStatus, operatorHandler, operatorListener } from './routes.ts';
