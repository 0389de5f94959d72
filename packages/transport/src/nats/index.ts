/**
 * Transport over an existing NATS broker. {@link openNats} takes a connection from `@nats-io/transport-node`.
 *
 * @module
 */
export { PIPE_REASONS, type PipeReason } from '../piped/reason.js';
export type { NatsConnectionLike, NatsSubscribeOptions, NatsSubscriptionLike } from './connection.js';
export { openNats } from './open.js';
export type { NatsOptions } from './options.js';
export type { NatsTransport } from './transport.js';
