import { expect, test, vi } from 'vitest';
import { backoffMs } from '../../src/backoff.ts';
import { decodeMessage, encodeBatch, encodeGoodbye, encodeHello } from '../../src/piped/wire.ts';
import type { WebSocketLike } from '../../src/websocket/index.ts';
import { openWebSocketOn } from '../../src/websocket/transport.ts';
import { ManualMachine } from '../manual-harness.ts';

interface WebSocketEvent {
  readonly data?: unknown;
}

type Name = 'open' | 'message' | 'error' | 'close';

/** A fake socket controlled by the test. */
class FakeSocket implements WebSocketLike {
  static latest: FakeSocket;
  static count = 0;
  binaryType = '';
  readyState = 0;
  sent = 0;
  readonly url: string;
  private readonly listeners: Record<Name, ((event: WebSocketEvent) => void)[]> = {
    open: [],
    message: [],
    error: [],
    close: [],
  };

  constructor(url: string) {
    this.url = url;
    FakeSocket.latest = this;
    FakeSocket.count++;
  }

  send(): void {
    this.sent++;
  }

  close(): void {
    this.readyState = 3;
  }

  addEventListener(name: Name, listener: (event: WebSocketEvent) => void): void {
    this.listeners[name].push(listener);
  }

  tell(name: Name, event: WebSocketEvent = {}): void {
    if (name === 'open') this.readyState = 1;
    for (const listener of this.listeners[name]) listener(event);
  }

  /** Completes the handshake from the server's side. */
  welcome(): void {
    const hello = { clusterId: 'default', from: 'hub', to: 'leaf', session: 1 };
    const message = encodeHello({
      ...hello,
      version: 2,
      maxFrameBytes: 1e6,
      windowBytes: 1e6,
      idleTimeoutMs: 0,
      token: null,
    });
    this.tell('message', { data: message.buffer });
  }
}

function dialling(token: () => string | Promise<string> = () => 't') {
  const machine = new ManualMachine();
  FakeSocket.count = 0;
  const node = openWebSocketOn(machine, {
    self: 'leaf',
    WebSocket: FakeSocket,
    peers: new Map([['hub', 'ws://hub']]),
    handshakeTimeoutMs: 1000,
    idleTimeoutMs: 60_000,
    token,
  });
  return { machine, node };
}

const ticks = async (): Promise<void> => {
  for (let i = 0; i < 5; i++) await null;
};

test('the backoff is a random fraction of 50, 100, 200 … 1000 ms', () => {
  expect([0, 1, 2, 3, 4, 5, 50].map((failures) => backoffMs(failures, 1))).toEqual([
    50, 100, 200, 400, 800, 1000, 1000,
  ]);
  expect(backoffMs(3, 0.25)).toBe(100);
});

test('a closed socket is redialed with growing delays, which only a stable connection resets', async () => {
  const { machine } = dialling();
  await ticks();
  const waits: number[] = [];
  for (let i = 0; i < 4; i++) {
    // Opens, and is closed before any hello: a proxy whose server is gone does that.
    FakeSocket.latest.tell('open');
    FakeSocket.latest.tell('close');
    waits.push(machine.next!);
    machine.pass(machine.next!);
    await ticks();
  }
  expect(waits).toEqual([25, 50, 100, 200]);
  expect(FakeSocket.count).toBe(5);
  FakeSocket.latest.tell('open');
  FakeSocket.latest.welcome();
  machine.pass(1000);
  FakeSocket.latest.tell('close');
  expect(machine.next).toBe(25);
});

test('a peer that rejects the version is reported, and is dialed again with the same one', async () => {
  const { machine, node } = dialling();
  const reasons: string[] = [];
  node.on('rejected', ({ reason }) => reasons.push(reason));
  for (let attempt = 0; attempt < 2; attempt++) {
    await ticks();
    const send = vi.spyOn(FakeSocket.latest, 'send');
    FakeSocket.latest.tell('open');
    expect(decodeMessage(send.mock.calls[0]![0])).toMatchObject({ hello: { version: 2 } });
    FakeSocket.latest.tell('message', { data: encodeGoodbye('other-carrier-version', '') });
    FakeSocket.latest.tell('close');
    machine.pass(100);
  }
  await ticks();
  expect(reasons).toEqual(['other-carrier-version', 'other-carrier-version']);
});

test('a socket that never opens, or opens and stays silent, times out after handshakeTimeoutMs', async () => {
  const { machine } = dialling();
  await ticks();
  machine.pass(1000);
  expect(FakeSocket.latest.readyState).toBe(3);
  machine.pass(25);
  await ticks();
  expect(FakeSocket.count).toBe(2);
  FakeSocket.latest.tell('open');
  machine.pass(1000);
  expect(FakeSocket.latest.readyState).toBe(3);
  machine.pass(50);
  await ticks();
  expect(FakeSocket.count).toBe(3);
});

test('a token error or an invalid URL is reported and retried', async () => {
  let isBroken = true;
  const { machine, node } = dialling(() => {
    if (isBroken) throw new Error('no token yet');
    return 't';
  });
  const details: string[] = [];
  node.on('rejected', ({ detail }) => details.push(detail));
  await ticks();
  expect(details).toEqual(['Error: no token yet']);
  isBroken = false;
  machine.pass(25);
  await ticks();
  expect(FakeSocket.count).toBe(1);
});

test.each([
  ['has more than 4,096 bytes', `${'é'.repeat(2048)}x`],
  ['has a lone surrogate', 'secret\ud800'],
  ['is a number', 4711],
])('a token that %s is reported without its value, and requested again', async (_, invalid) => {
  const tokens = [invalid, 'é'.repeat(2048)];
  const { machine, node } = dialling(() => tokens.shift());
  const details: string[] = [];
  node.on('rejected', ({ detail }) => details.push(detail));
  await ticks();
  expect(details).toEqual(['TypeError: token must be null, or a well-formed string of at most 4096 bytes']);
  expect(FakeSocket.count).toBe(0);

  machine.pass(25);
  await ticks();
  FakeSocket.latest.tell('open');
  expect(FakeSocket.latest.sent).toBe(1);
});

test.each([
  ['as it was given', 'ws://app:secret@HUB?key=a@secret', 'ws://app:secret@HUB?key=a@secret'],
  ['in a normalized form', 'ws://app:secret@HUB?key=secret', 'ws://app:secret@hub/?key=secret'],
])('if an error quotes the URL %s, the warning has none of its credentials', async (_, url, quoted) => {
  const { machine, node } = dialling();
  node.setPeers(new Map([['hub', url]]));
  await ticks();
  FakeSocket.latest.tell('error', { message: `cannot connect to ${quoted}` });
  machine.pass(1000);

  const detail = expect.stringMatching(/^hub is unreachable at ws:\/\/\*\*\*\S*: cannot connect to ws:\/\/\*\*\*/);
  expect(node.warnings()).toMatchObject([{ detail }]);
  expect(JSON.stringify(node.warnings())).not.toContain('secret');
});

test('a pending token is requested again after handshakeTimeoutMs', async () => {
  let asked = 0;
  const { machine } = dialling(() => (++asked === 1 ? new Promise(() => undefined) : 't'));
  await ticks();
  machine.pass(1000);
  machine.pass(25);
  await ticks();
  expect([asked, FakeSocket.count]).toEqual([2, 1]);
});

test('closing the transport cancels a pending dial', async () => {
  const { machine, node } = dialling();
  await ticks();
  await node.close();
  expect([FakeSocket.latest.readyState, machine.next]).toEqual([3, null]);
});

test('a removed peer is no longer dialed, and a new URL applies to the next dial', async () => {
  const { machine, node } = dialling();
  await ticks();
  node.setPeers(new Map([['hub', 'ws://elsewhere']]));
  FakeSocket.latest.tell('error');
  machine.pass(25);
  await ticks();
  expect(FakeSocket.latest.url).toBe('ws://elsewhere');
  node.setPeers(new Map());
  FakeSocket.latest.tell('close');
  machine.pass(5000);
  await ticks();
  expect(FakeSocket.count).toBe(2);
  await node.close();
  expect(machine.next).toBeNull();
});

test.each([
  { sizes: [100], isAnswered: false, sent: [0, 1] },
  { sizes: [100], isAnswered: true, sent: [1, 1] },
  { sizes: [100, 100], isAnswered: false, sent: [1, 1] },
  { sizes: [3_000], isAnswered: false, sent: [1, 1] },
])('a delayed acknowledgement covers one small batch, for 500 ms or until a reply: %j', async (row) => {
  const { node, machine } = dialling();
  node.delayAcknowledgements!();
  await ticks();
  const socket = FakeSocket.latest;
  socket.tell('open');
  await ticks();
  socket.welcome();
  socket.sent = 0;
  for (const size of row.sizes)
    socket.tell('message', { data: encodeBatch(0, [{ frame: new Uint8Array(size), lane: 'control' }]) });
  if (row.isAnswered) node.send('hub', Uint8Array.of(1));
  await ticks();
  const atOnce = socket.sent;
  machine.pass(500);
  expect([atOnce, socket.sent]).toEqual(row.sent);
  await node.close();
});
