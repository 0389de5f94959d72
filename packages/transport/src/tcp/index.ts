/**
 * Connects nodes over TCP, with or without TLS: `openTcp`. Each lane has a connection of its own and a bounded queue.
 * Nodes introduce themselves before any frame, and notice a dead connection within `idleTimeoutMs`.
 *
 * @module
 */
export type { ProtocolRange } from './hello.js';
export { openTcp } from './open.js';
export { REASONS, type Reason } from './reason.js';
export type { TcpLimits, TcpOptions } from './settings.js';
export type { PeerStatus, TcpTransport } from './tcp-transport.js';
export type { Credentials, TlsOptions } from './tls.js';
