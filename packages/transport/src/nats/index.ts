/**
 * Transport over an existing NATS broker. {@link openNats} takes a connection from `@nats-io/transport-node`.
 *
 * @module
 */
export { PIPE_REASONS, type PipeReason } from '../piped/reason.ts';
export type { NatsConnectionLike, NatsSubscribeOptions, NatsSubscriptionLike } from './connection.ts';
export { openNats } from './open.ts';
export type { NatsOptions } from './options.ts';
export type { NatsTransport } from './transport.ts';
