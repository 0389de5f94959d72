/**
 * Transport over an existing NATS broker. {@link openNats} takes a connection from `@nats-io/transport-node`.
 *
 * @module
 */
export { PIPE_REASONS, type PipeReason } from '../piped/reason.js';
export type { NatsConnectionLike, NatsSubscribeOptions, NatsSubscriptionLike } from './connection.js';
export { type NatsOptions, type NatsTransport, openNats } from './transport.js';
