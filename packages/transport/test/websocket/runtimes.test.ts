import { expect, test } from 'vitest';
import { decodeMessage, encodeHello } from '../../src/piped/wire.ts';
import { openWebSocket, type WebSocketLike } from '../../src/websocket/index.ts';

/**
 * A standard WebSocket, as in browsers, Node.js, Deno and Bun: `close` rejects reserved codes, and there is no
 * `terminate`.
 */
class StandardSocket extends EventTarget implements WebSocketLike {
  binaryType = 'blob';
  readyState = 1;
  readonly extensions: string;
  readonly sent: Uint8Array[] = [];
  readonly closed: (number | undefined)[] = [];

  constructor(extensions = '') {
    super();
    this.extensions = extensions;
  }

  send(data: Uint8Array): void {
    this.sent.push(data);
  }

  close(code?: number): void {
    if (code !== undefined && code !== 1000 && (code < 3000 || code > 4999))
      throw new DOMException('The close code must be 1000, or 3000 to 4999', 'InvalidAccessError');
    this.closed.push(code);
  }
}

test('a closed transport closes an accepted socket with a code that every runtime allows', async () => {
  const hub = openWebSocket({ self: 'hub', authorize: () => true });
  await hub.close();
  const socket = new StandardSocket();
  hub.accept(socket);
  expect(socket.closed).toEqual([1000]);
});

test.each([
  ['', 8 << 20],
  ['permessage-deflate', (4 << 20) - 64],
])('Node’s built-in client advertises its frame limit for the extensions %j', async (extensions, most) => {
  let socket = new StandardSocket();
  const dialled = new Promise<void>((resolve) => {
    const page = openWebSocket({
      self: 'page',
      peers: new Map([['hub', 'wss://example.org/']]),
      WebSocket: class extends StandardSocket {
        constructor() {
          super(extensions);
          socket = this;
          queueMicrotask(() => {
            this.dispatchEvent(new Event('open'));
            void page.close().then(resolve);
          });
        }
      },
    });
  });
  await dialled;
  const message = decodeMessage(socket.sent[0]!);
  expect(message).toMatchObject({ kind: 'hello', hello: { maxFrameBytes: most } });
  // A hello like this one makes the other side answer `too-large`.
  const hub = openWebSocket({ self: 'hub', authorize: () => true });
  const accepted = new StandardSocket();
  const up = new Promise((resolve) => hub.on('up', resolve));
  hub.accept(accepted);
  if (message.kind !== 'hello') throw new Error('no hello');
  accepted.dispatchEvent(new MessageEvent('message', { data: encodeHello(message.hello).buffer }));
  await up;
  expect(hub.send('page', new Uint8Array(most + 1))).toBe('too-large');
  expect(hub.send('page', new Uint8Array(most))).toBe('queued');
  await hub.close();
});
