/**
 * The HTTP admin API of a node: status, health probes, backups and membership changes. It has no authentication, so
 * bind it to localhost or put it behind mutual TLS.
 *
 * @module
 */
export type { IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export { type OperatorStatus, operatorHandler, operatorListener } from './routes.js';
