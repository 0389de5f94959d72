/**
 * Transport over message ports, for nodes in browser tabs, web workers or Node.js worker threads. Call
 * {@link openMessagePorts}, then `connect` one port per peer.
 *
 * @module
 */
export { PIPE_REASONS, type PipeReason } from '../piped/reason.ts';
export type { PortLike } from './port.ts';
export {
  type ConnectOptions,
  type MessagePortOptions,
  type MessagePortTransport,
  openMessagePorts,
} from './transport.ts';
