/**
 * A replica's HTTP admin API: status and health, for probes and `dsys pbft status`. It has no authentication, so bind
 * it to localhost or put it behind TLS with client certificates.
 *
 * @module
 */
export type { IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export { type OperatorStatus, operatorHandler, operatorListener } from './routes.js';
