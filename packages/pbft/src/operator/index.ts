/**
 * A replica's HTTP admin API: status, health, reconfiguration and backups, for probes and `dsys pbft`.
 *
 * Requests are not authenticated unless the `token` option is set or the server requires client certificates.
 *
 * @module
 */
export type { AdminOptions, IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export { type OperatorStatus, operatorHandler, operatorListener } from './routes.ts';
