/** A gRPC server whose responses a test scripts, for behavior that a real etcd does not show on demand. */
import { once } from 'node:events';
import { createServer, type IncomingHttpHeaders, type ServerHttp2Session, type ServerHttp2Stream } from 'node:http2';
import { portOf } from '@dsys/machine-kit/ports';
import { expect, onTestFinished, vi } from 'vitest';
import { FrameReader, frame } from '../../src/etcd/grpc/index.ts';
import { decode, METHODS, type MethodName, type RequestOf, type ResponseInitOf } from '../../src/etcd/proto/index.ts';
import { type ConnectOptions, connectKv } from '../../src/etcd-client.ts';

export class ScriptedCall<M extends MethodName> {
  readonly method: M;
  readonly stream: ServerHttp2Stream;
  readonly headers: IncomingHttpHeaders;

  constructor(method: M, stream: ServerHttp2Stream, headers: IncomingHttpHeaders) {
    this.method = method;
    this.stream = stream;
    this.headers = headers;
  }

  write(bytes: Uint8Array, status?: [code: number, message: string]) {
    if (this.stream.destroyed) return;
    if (!this.stream.headersSent)
      this.stream.respond({ ':status': 200, 'content-type': 'application/grpc' }, { waitForTrailers: true });
    if (status === undefined) return void this.stream.write(bytes);
    this.stream.once('wantTrailers', () =>
      this.stream.sendTrailers({ 'grpc-status': status[0], 'grpc-message': status[1] }),
    );
    this.stream.end(bytes);
  }

  send(response: ResponseInitOf<M>) {
    this.write(frame(METHODS[this.method][2], response));
  }

  reply(response: ResponseInitOf<M>) {
    this.write(frame(METHODS[this.method][2], response), [0, '']);
  }

  refuse(code: number, message: string) {
    this.write(new Uint8Array(0), [code, message]);
  }

  /** Like the client, it waits for the next turn of the event loop. */
  disconnect() {
    const { session } = this.stream;
    setImmediate(() => session?.destroy());
  }
}

/** A handler is called for every request message. */
export type Script = { [M in MethodName]?: (call: ScriptedCall<M>, request: RequestOf<M>) => void };

/** Starts a server for the current test. `received` lists the methods of all messages except Status. */
export async function scriptedEtcd(script: Script, { version = '3.5.18', clusterId = 1n, maxStreams = 100 } = {}) {
  const handlers: Script = { Status: (call) => call.reply({ version, header: { cluster_id: clusterId } }), ...script };
  const received: MethodName[] = [];
  const sessions = new Set<ServerHttp2Session>();
  const server = createServer({ settings: { maxConcurrentStreams: maxStreams } });
  server.on('session', (session) => sessions.add(session));
  server.on('stream', (stream, headers) => {
    const method = headers[':path']!.split('/').at(-1) as MethodName;
    const call = new ScriptedCall(method, stream, headers);
    const reader = new FrameReader(2 ** 24);
    stream.on('error', () => undefined);
    stream.on('data', (chunk: Buffer) => {
      for (const bytes of reader.push(chunk)) {
        if (method !== 'Status') received.push(method);
        if (handlers[method] === undefined) call.refuse(12, `unknown method ${method}`);
        else handlers[method](call as never, decode(METHODS[method][1], bytes) as never);
      }
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(async () => {
    await new Promise(setImmediate);
    server.close();
    for (const session of sessions) session.destroy();
  });
  return { url: `http://127.0.0.1:${portOf(server)}`, received, sessions };
}

/** Connects for the current test, with a timeout that no machine is slow enough to reach. */
export async function connectTo(servers: readonly { url: string }[], options: Partial<ConnectOptions> = {}) {
  const kv = await connectKv({ endpoints: servers.map(({ url }) => url), timeoutMs: 120_000, ...options });
  onTestFinished(() => kv.close({ drainTimeoutMs: 0 }));
  return kv;
}

/** Polls until the condition returns a truthy value. */
export const until = <T>(condition: () => T) => vi.waitUntil(condition, { timeout: 120_000, interval: 2 });

/** Expects a call to fail with a cause. On a slow machine, the timeout can come before the cause, so it tries again. */
export const timesOutWith = (cause: RegExp, call: (options: { timeoutMs: number }) => Promise<unknown>) =>
  vi.waitFor(() => expect(call({ timeoutMs: 200 })).rejects.toThrow(cause), { timeout: 60_000 });
