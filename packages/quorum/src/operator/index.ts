/**
 * The HTTP admin API of a node: status, health probes, backups, membership changes and new prefixes.
 *
 * Requests are not authenticated unless the `token` option is set or the server requires client certificates.
 *
 * @module
 */
export type { AdminOptions, IncomingRequest, OutgoingReply } from '@dsys/core/operator';
export { type OperatorStatus, operatorHandler, operatorListener } from './routes.ts';
