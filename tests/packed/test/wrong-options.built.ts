/**
 * Passes values of the wrong type to each constructor option, one at a time. The constructor must succeed or throw an
 * error with a `code`. Listeners bind only to loopback, and no peers are configured.
 */
import { type ClientHandlerOptions, createClientHandler, listenForClients, openClient } from '@dsys/core/clients';
import { RaftNode } from '@dsys/raft/driver';
import { memoryNetwork, requestReply, streams, type WatchedTransport } from '@dsys/transport';
import { openMessagePorts } from '@dsys/transport/message-port';
import { openTcp } from '@dsys/transport/tcp';
import { openWebSocket } from '@dsys/transport/websocket';
import { openMemory } from '@dsys/wal';
import { expect, test } from 'vitest';
import { stateMachine } from './nodes.ts';

const VALUES = [null, true, 'x', 7, 2n, {}, [], Symbol('x'), () => 1];
const transport = (): WatchedTransport => memoryNetwork().join('n1');
const nothing = (): undefined => undefined;
const node = { propose: nothing, read: nothing };

type Options = Readonly<Record<string, unknown>>;
const DOORS: Readonly<Record<string, readonly [open: (options: never) => unknown, good: () => Options]>> = {
  openTcp: [
    openTcp,
    () => ({
      ...{ self: 'n1', clusterId: 'c', listen: '127.0.0.1:0', peers: new Map(), tls: undefined },
      ...{ incarnation: 0, boot: 1, protocol: { min: 1, max: 1 }, maxFrameBytes: 100, idleTimeoutMs: 1000 },
    }),
  ],
  openWebSocket: [
    openWebSocket,
    () => ({ self: 'n1', peers: new Map(), token: 'x', authorize: nothing, WebSocket: class {}, idleTimeoutMs: 60 }),
  ],
  openMessagePorts: [openMessagePorts, () => ({ self: 'n1', clusterId: 'c', idleTimeoutMs: 0 })],
  requestReply: [
    (options: never) => requestReply(transport(), options),
    () => ({ boot: 1, onRequest: nothing, maxServing: 3, watch: transport() }),
  ],
  streams: [
    (options: never) => streams(transport(), options),
    () => ({ boot: 1, onStream: nothing, windowBytes: 3, watch: transport() }),
  ],
  openClient: [openClient, () => ({ nodes: { n1: 'http://127.0.0.1:1/' }, transport: undefined, clock: undefined })],
  createClientHandler: [
    (options: ClientHandlerOptions) => createClientHandler(node as never, options),
    () => ({ query: nothing, urlOf: nothing, maxRequestBytes: 10 }),
  ],
  listenForClients: [listenForClients, () => ({ node, listen: '127.0.0.1:0', authorize: nothing, maxOpen: 4 })],
  'RaftNode.bootstrap': [
    RaftNode.bootstrap,
    () => ({
      ...{
        cluster: 'c',
        id: 'n1',
        members: [{ id: 'n1' }],
        transport: transport(),
        storage: openMemory(),
        stateMachine,
      },
      ...{ seed: 1, clock: undefined, log: nothing, trace: nothing, signal: undefined },
    }),
  ],
};

/** Returns `open`, an error code, or an error without a code. */
async function openWith(open: (options: never) => unknown, options: Options): Promise<string> {
  try {
    const opened = (await open(options as never)) as { close?(): unknown };
    await opened.close?.();
    return 'open';
  } catch (error) {
    return (error as { code?: string }).code ?? String(error);
  }
}

test.each(Object.entries(DOORS))(
  '%s succeeds or names the option that has the wrong type',
  async (_name, [open, good]) => {
    expect(await openWith(open, good())).toBe('open');
    for (const option of Object.keys(good()))
      for (const value of VALUES) {
        const ended = await openWith(open, { ...good(), [option]: value });
        expect(`${option}: ${ended}`).toMatch(/: (?:open|[\w-]+)$/);
        // Otherwise it would never be called, or would fail much later.
        if (good()[option] === nothing && value !== null && typeof value !== 'function')
          expect(ended).toBe('bad-option');
      }
  },
);
