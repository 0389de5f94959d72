/**
 * Transport over TCP with optional mutual TLS. Start with {@link openTcp}. Each lane has a separate connection and a
 * bounded queue. A handshake precedes all frames, and heartbeats detect a dead connection after `idleTimeoutMs`.
 *
 * @module
 */
export type { ProtocolRange } from './hello.ts';
export { openTcp } from './open.ts';
export { REASONS, type Reason } from './reason.ts';
export type { TcpLimits, TcpOptions } from './settings.ts';
export type { PeerStatus, TcpTransport } from './tcp-transport.ts';
export type { Credentials, TlsOptions } from './tls.ts';
