/** Backends for the load balancer's tests, with and without TLS. */
import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import { createSecureServer } from 'node:http2';
import { type AddressInfo, createServer as createTcpServer, type Server, type Socket } from 'node:net';
import { createServer as createTlsServer, setDefaultCACertificates } from 'node:tls';
import { Authority, type Credentials, describeWith, OPENSSL } from '@dsys/machine-kit';
import { afterAll, beforeAll, describe, onTestFinished } from 'vitest';

export interface Backends {
  /** Starts an HTTP server. With TLS, it also offers HTTP/2, as nginx and Caddy do. */
  serve(listener?: RequestListener): Promise<Backend>;
  /** Starts a server that leaves HTTP to its listener. */
  serveRaw(listener: (socket: Socket) => void): Promise<Backend>;
}

export interface Backend {
  readonly server: Server;
  readonly url: string;
  stop(): void;
}

export const PLAIN: Backends = {
  serve: (listener) => start('http', createServer(listener)),
  serveRaw: (listener) => start('http', createTcpServer(listener)),
};

export function secure(credentials: () => Credentials): Backends {
  return {
    serve: (listener) => start('https', createSecureServer({ ...credentials(), allowHTTP1: true }, listener as never)),
    serveRaw: (listener) => start('https', createTlsServer(credentials(), listener)),
  };
}

/** Makes a new CA the only trusted one for the current suite. Returns a function that issues its certificates. */
export function trustNewAuthority(): (name: string) => Credentials {
  let authority: Authority;
  beforeAll(() => {
    authority = new Authority();
    setDefaultCACertificates([authority.ca]);
  });
  afterAll(() => authority.dispose());
  return (name) => authority.issue({ names: [name], commonName: 'backend' });
}

/** Defines the tests twice: for `http://` and for `https://` backends. */
export function describeEachScheme(body: (backends: Backends) => void): void {
  describe('with http:// backends', () => body(PLAIN));
  describeWith([OPENSSL], 'with https:// backends', () => {
    const issue = trustNewAuthority();
    let credentials: Credentials | undefined;
    body(secure(() => (credentials ??= issue('IP:127.0.0.1'))));
  });
}

async function start(scheme: string, server: Server): Promise<Backend> {
  const sockets: Socket[] = [];
  server.on('connection', (socket) => sockets.push(socket));
  await once(server.listen(0, '127.0.0.1'), 'listening');

  function stop(): void {
    server.close();
    for (const socket of sockets) socket.destroy();
  }
  onTestFinished(stop);
  return { server, url: `${scheme}://127.0.0.1:${(server.address() as AddressInfo).port}`, stop };
}
