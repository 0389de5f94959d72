import { once } from 'node:events';
import { type AddressInfo, createServer, type Socket } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { ACCEPTED, PREFACE_BYTES, readExactly, readFrames, writeFrame } from '../../src/tcp/port/framing.ts';
import { PortRequester } from '../../src/tcp/port/requester.ts';

/** The server replies with the number of the connection, and ignores requests that do not have one byte. */
async function setUp() {
  let nowMs = 1;
  const now = vi.spyOn(performance, 'now').mockImplementation(() => nowMs);
  const sockets: Socket[] = [];
  const server = createServer(async (socket) => {
    const connection = sockets.push(socket.on('error', () => undefined));
    await readExactly(socket, PREFACE_BYTES);
    socket.write(Uint8Array.of(ACCEPTED));
    readFrames(socket, (number, body) => body.length === 1 && writeFrame(socket, number, Uint8Array.of(connection)));
    socket.resume();
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const to = { id: 'n1', address: `127.0.0.1:${(server.address() as AddressInfo).port}` };
  const requester = new PortRequester(null, null);
  onTestFinished(() => {
    now.mockRestore();
    requester.close();
    for (const socket of sockets) socket.destroy();
    server.close();
  });
  return {
    request: (bytes: number, signal: AbortSignal, onProgress?: () => void) =>
      requester.request(to, new Uint8Array(bytes), signal, onProgress).catch(({ code }) => code),
    /** Starts a reply of 16 MiB to the second request, and adds single bytes until the condition holds. */
    async trickle(isDone: () => boolean) {
      sockets[0]!.setNoDelay().write(Uint8Array.of(0, 0, 0, 1, 2, 0, 0, 0));
      while (!isDone()) await new Promise((resolve) => sockets[0]!.write('x', () => setImmediate(resolve)));
    },
    isClosed: () => sockets[0]!.destroyed,
    fork: () => requester.fork(),
    connection: async (via = requester) => (await via.request(to, Uint8Array.of(1), new AbortController().signal))[0],
    async timeOut(afterMs: number) {
      nowMs++;
      const timeout = new AbortController();
      const request = requester.request(to, new Uint8Array(0), timeout.signal);
      nowMs += afterMs;
      timeout.abort();
      await expect(request).rejects.toMatchObject({ code: 'lost' });
    },
  };
}

test.each([[[2_000]], [[1_000, 1_000]], [[400, 400, 400, 400]]])(
  'a connection that stays silent through timeouts of %j ms is replaced',
  async (timeouts) => {
    const { connection, timeOut } = await setUp();
    expect(await connection()).toBe(1);
    for (const ms of timeouts) await timeOut(ms);
    expect(await connection()).toBe(2);
  },
);

test('timeouts behind a large request close the connection only when that request is abandoned', async () => {
  const { connection, timeOut, request } = await setUp();
  for (const [isAbandoned, expected] of [
    [false, 1],
    [true, 2],
  ] as const) {
    await connection();
    const upload = new AbortController();
    void request(20_000, upload.signal);
    await timeOut(2_000);
    if (isAbandoned) upload.abort();
    expect(await connection()).toBe(expected);
    upload.abort();
  }
});

test('the parts of a large reply are reported', async () => {
  const { connection, request, trickle, isClosed } = await setUp();
  await connection();
  let parts = 0;
  void request(0, new AbortController().signal, () => parts++);
  await trickle(() => parts >= 3);
  expect(isClosed()).toBe(false);
});

test('a large reply that nobody waits for closes its connection', async () => {
  const { connection, timeOut, trickle, isClosed } = await setUp();
  await connection();
  await timeOut(1);
  await trickle(isClosed);
  expect(await connection()).toBe(2);
});

test('a connection that replies between two timeouts stays open', async () => {
  const { connection, timeOut } = await setUp();
  for (let i = 0; i < 3; i++) {
    expect(await connection()).toBe(1);
    await timeOut(1_000);
  }
});

test('a fork has its own connection, and closing it leaves the first one open', async () => {
  const { connection, fork } = await setUp();
  const forked = fork();
  expect([await connection(), await connection(forked)]).toEqual([1, 2]);
  forked.close();
  expect(await connection()).toBe(1);
});
