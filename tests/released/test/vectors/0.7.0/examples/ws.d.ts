/** Type declarations for the parts of `ws` that the examples use. */
declare module 'ws' {
  import type { EventEmitter } from 'node:events';
  import type { IncomingMessage, Server } from 'node:http';
  import type { ConnectionOptions } from 'node:tls';
  import type { WebSocketLike } from '@dsys/transport/websocket';

  export class WebSocket extends EventEmitter implements WebSocketLike {
    binaryType: string;
    readonly readyState: number;
    constructor(
      url: string,
      options: { readonly ca: string | Uint8Array } & Pick<ConnectionOptions, 'checkServerIdentity'>,
    );
    constructor(url: string, options: { readonly headers: Record<string, string> });
    send(data: Uint8Array | string): void;
    terminate(): void;
    close(code?: number, reason?: string): void;
    addEventListener(type: 'open' | 'message' | 'error' | 'close', listener: (event: object) => void): void;
  }

  export class WebSocketServer extends EventEmitter {
    readonly clients: Set<WebSocket>;
    constructor(options: {
      readonly server: Server;
      readonly maxPayload?: number;
      verifyClient?(info: { readonly req: IncomingMessage }): boolean;
    });
    on(event: 'connection', listener: (socket: WebSocket) => void): this;
  }
}
