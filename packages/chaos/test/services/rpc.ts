/** Calls over TCP, one line of JSON each. They cost a fraction of `fetch`, so that many runs can share a core. */
import { connect, createServer, type Socket } from 'node:net';
import { createInterface } from 'node:readline';

export type Call = (method: string, ...args: unknown[]) => Promise<unknown>;
export type Methods = Record<string, (...args: never[]) => unknown>;

function onMessage<T>(socket: Socket, handle: (message: T) => unknown): void {
  socket.on('error', () => undefined);
  createInterface({ input: socket })
    .on('error', () => undefined)
    .on('line', (line) => line.endsWith('}') && handle(JSON.parse(line)));
}

const send = (socket: Socket, message: object): boolean => socket.write(`${JSON.stringify(message)}\n`);

export function serve(port: number, methods: Methods): void {
  createServer({ noDelay: true }, (socket) =>
    onMessage(socket, async ({ id, method, args }: { id: number; method: string; args: never[] }) => {
      try {
        send(socket, { id, result: await methods[method]!(...args) });
      } catch (error) {
        send(socket, { id, error: String(error) });
      }
    }),
  ).listen(port, '127.0.0.1');
}

/** Returns a client that connects on demand, and never resends a call. */
export function clientOf(port: number): Call {
  const pending = new Map<number, (reply: { result?: unknown; error?: string }) => void>();
  let socket: Socket | undefined;
  let lastId = 0;
  function open(): Socket {
    const opened = connect({ host: '127.0.0.1', port, noDelay: true }).on('close', () => {
      socket = undefined;
      for (const finish of pending.values()) finish({ error: 'connection closed' });
    });
    onMessage(opened, (reply: { id: number; result: unknown }) => pending.get(reply.id)?.(reply));
    return opened;
  }
  return (method, ...args) =>
    new Promise((resolve, reject) => {
      const id = ++lastId;
      pending.set(id, ({ result, error }) => {
        pending.delete(id);
        if (error === undefined) resolve(result);
        else reject(new Error(error));
      });
      socket ??= open();
      send(socket, { id, method, args });
    });
}
