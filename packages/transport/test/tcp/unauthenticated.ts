/** Helpers for sending raw bytes to a node. */
import { writeLength } from '../../src/tcp/frames.ts';
import { encodeHandshake, type HandshakeMessage, HandshakeReader, type Hello } from '../../src/tcp/hello.ts';
import type { TcpTransport } from '../../src/tcp/index.ts';
import { eventsOf, ManualClock, type Network, type Stranger } from './network.ts';

/** A valid hello from n2 to n1. */
export const honest: Hello = {
  protocol: { min: 1, max: 3 },
  clusterId: 'tests',
  from: 'n2',
  to: 'n1',
  lane: 'control',
  incarnation: 1,
  boot: 1,
  session: 77,
  serial: 1,
  maxFrameBytes: 1 << 20,
  idleTimeoutMs: 2000,
};

export const said = (hello: Partial<Hello> = {}): Uint8Array =>
  encodeHandshake({ kind: 'hello', hello: { ...honest, ...hello } });

/** Decodes the node's first response. */
export function answer(stranger: Stranger): HandshakeMessage | null {
  const step = new HandshakeReader().push(stranger.heard);
  return step !== 'more' && 'message' in step ? step.message : null;
}

export const reasonTold = (stranger: Stranger): string => {
  const told = answer(stranger);
  return told === null ? 'nothing' : told.kind === 'refusal' ? told.reason : told.kind;
};

export const framed = (body: Uint8Array): Buffer => {
  const head = new Uint8Array(4);
  writeLength(head, 0, body.length);
  return Buffer.concat([head, body]);
};

/** Opens a node whose only peer, n2, is unreachable, so that all events come from the test's connections. */
export async function lonelyNode(
  network: Network,
  options: Parameters<Network['open']>[1] = {},
  clock = new ManualClock(),
): Promise<{ n1: TcpTransport; events: string[]; clock: ManualClock }> {
  const n1 = await network.open('n1', { maxFrameBytes: 10_000, ...options }, clock);
  const events = eventsOf(n1);
  // Port 1 refuses; the clock stands still, so it is tried once.
  n1.setPeers(new Map([['n2', '127.0.0.1:1']]));
  return { n1, events, clock };
}
