/** A minimal gRPC client that can also misbehave, and servers that end with their test. */
import { connect, constants, type OutgoingHttpHeaders } from 'node:http2';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, onTestFinished } from 'vitest';
import { decodeStatusMessage, FrameReader, frame } from '../../../src/etcd/grpc/index.ts';
import { decode, grpcPathOf, METHODS, type MethodName, type RequestInitOf } from '../../../src/etcd/proto/index.ts';
import { startTestEtcd, type TestEtcdOptions } from '../../../src/etcd-server.ts';

export const bytes = (text: string) => new TextEncoder().encode(text);
export const text = (data: Uint8Array) => new TextDecoder().decode(data);
export const ALL = { key: bytes('\0'), range_end: bytes('\0') };

/** Waits for a condition that no event reports. The timeout only stops a hung test. */
export const eventually = <T>(read: () => T) => expect.poll(read, { timeout: 120_000, interval: 10 });

export async function serve(options: TestEtcdOptions = {}) {
  const server = await startTestEtcd(options);
  // Hooks run in reverse order, so the client is closed first.
  onTestFinished(() => server.close());
  return { ...server, ...clientOf(server.url) };
}

export function clientOf(url: string) {
  const session = connect(url, { maxSessionMemory: 1024 }).on('error', () => undefined);
  // A test's awaits resume while nghttp2 is parsing, and destroying a session then can crash the process (decision 82).
  const disconnect = () => nextTurn().then(() => session.destroy());
  onTestFinished(disconnect);

  /** Opens a call. It reads nothing until `next` or `status` is called. */
  function open(method: MethodName, headers: OutgoingHttpHeaders = {}) {
    const [, request, response] = METHODS[method];
    const stream = session.request({
      ':method': 'POST',
      ':path': grpcPathOf(method),
      'content-type': 'application/grpc',
      ...headers,
    });
    let outcome: { code: number | 'reset'; message: string } = { code: 'reset', message: '' };
    const note = (received) => {
      if (received['grpc-status'] === undefined) return;
      outcome = { code: Number(received['grpc-status']), message: decodeStatusMessage(received['grpc-message'] ?? '') };
    };
    stream
      .on('response', note)
      .on('trailers', note)
      .on('error', () => undefined);
    const messages = (async function* () {
      const reader = new FrameReader(2 ** 31);
      try {
        for await (const chunk of stream) for (const message of reader.push(chunk)) yield decode(response, message);
      } catch (error) {
        if (!/^ERR_(HTTP2|STREAM)/.test(error.code)) throw error;
      }
    })();
    return {
      stream,
      cancel: () => void setImmediate(() => stream.close(constants.NGHTTP2_CANCEL)),
      send: (message) => stream.write(frame(request, message)),
      next: async () => (await messages.next()).value,
      /** Discards the remaining messages. */
      async status() {
        while (!(await messages.next()).done);
        return outcome;
      },
    };
  }

  /** Returns the response, or the status if there is none. */
  async function call<M extends MethodName>(method: M, request: RequestInitOf<M> = {}, headers?: OutgoingHttpHeaders) {
    const opened = open(method, headers);
    opened.stream.end(frame(METHODS[method][1], request));
    const response = await opened.next();
    const status = await opened.status();
    return status.code === 0 ? response : status;
  }

  const put = (key: string, value: string | Uint8Array = '') =>
    call('Put', { key: bytes(key), value: typeof value === 'string' ? bytes(value) : value });

  async function metric(name: string) {
    const page = await (await fetch(`${url}/metrics`)).text();
    return Number(new RegExp(`^${name} (.*)$`, 'm').exec(page)![1]);
  }
  return { session, disconnect, open, call, put, metric };
}
