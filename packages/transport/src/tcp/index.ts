/**
 * Transport over TCP with optional mutual TLS. Start with {@link openTcp}. Each lane has a separate connection and a
 * bounded queue. A handshake precedes all frames, and heartbeats detect a dead connection after `idleTimeoutMs`.
 *
 * @module
 */
export type { ProtocolRange } from './hello.js';
export { openTcp } from './open.js';
export { REASONS, type Reason } from './reason.js';
export type { TcpLimits, TcpOptions } from './settings.js';
export type { PeerStatus, TcpTransport } from './tcp-transport.js';
export type { Credentials, TlsOptions } from './tls.js';
