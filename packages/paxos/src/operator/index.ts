/**
 * HTTP admin API for Paxos nodes: status, health probes, backups and membership changes. It has no authentication, so
 * bind it to localhost or put it behind mutual TLS.
 *
 * @module
 */
export type { IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export type { CasOperatorStatus } from './cas-routes.js';
export type { LogOperatorStatus } from './log-routes.js';
export { type OperatorStatus, operatorHandler, operatorListener } from './routes.js';
