/** Compile-time check that `connect` and `accept` take the DOM's own types. */
import type { PortLike } from '../../src/message-port/index.ts';
import type { WebSocketConstructor, WebSocketLike } from '../../src/websocket/index.ts';

export const ports = (port: MessagePort, worker: Worker): PortLike[] => [port, worker];
export const socket = (own: WebSocket): WebSocketLike => own;
export const sockets: WebSocketConstructor = WebSocket;
