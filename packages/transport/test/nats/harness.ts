/** Conformance harness with one broker client per node. Messages to a stalled node are buffered in the broker. */
import type { NatsTransport } from '../../src/nats/index.ts';
import type { TransportCapabilities, TransportHarness } from '../../src/testing/index.ts';
import { LIMITS } from '../memory/harness.ts';
import { moment } from '../message-port/harness.ts';
import { type Broker, openNats } from './broker.ts';

export const NATS: TransportCapabilities = {
  checksTypes: true,
  flushes: true,
  lanes: false,
  backPressure: true,
  // Only where the broker's permissions bind a user to the subjects of one node.
  authenticatedSender: false,
  incarnations: false,
  peers: true,
  reconnects: true,
};

const WINDOW_BYTES = 256 * 1024;

/** `impostor` connects a client that has another node's permissions. */
export function natsHarness(
  broker: () => Broker,
  { isGuarded = false }: { isGuarded?: boolean } = {},
): TransportHarness {
  const own = broker();
  const nodes = new Map<string, NatsTransport>();
  const ups = new Set<string>();
  const isUp = (a: string, b: string): boolean => ups.has(`${a}>${b}`) && ups.has(`${b}>${a}`);

  const openAs = (self: string, user: string): Promise<NatsTransport> =>
    openNats({
      self,
      ...LIMITS,
      windowBytes: WINDOW_BYTES,
      idleTimeoutMs: 60_000,
      handshakeTimeoutMs: 500,
      connection: () => own.connect(user),
      peers: new Map([...nodes.keys()].map((id) => [id, ''])),
    });

  return {
    async open(id) {
      const node = await openAs(id, id);
      node.on('up', ({ peer }) => ups.add(`${id}>${peer}`));
      node.on('down', ({ peer }) => ups.delete(`${id}>${peer}`));
      for (const other of nodes.values()) other.setPeers(new Map([...nodes.keys(), id].map((one) => [one, ''])));
      const others = [...nodes.keys()];
      nodes.set(id, node);
      for (const other of others) while (!isUp(other, id)) await moment();
      return node;
    },
    pass: moment,
    mostWaiting: { bytes: LIMITS.maxQueueBytes, frames: LIMITS.maxQueueFrames },
    stall: (id, isStalled) => own.stall(id, isStalled),
    // Disconnect both from the broker. Otherwise one would rely on its idle timeout, which depends on the machine's
    // speed.
    async cut(a, b) {
      own.cut(a);
      own.cut(b);
      while (ups.has(`${a}>${b}`) || ups.has(`${b}>${a}`)) await moment();
    },
    async heal(a, b) {
      own.mend(a);
      own.mend(b);
      while (!isUp(a, b)) await moment();
    },
    addresses: () => new Map([...nodes.keys()].map((id) => [id, ''])),
    ...(isGuarded && {
      async openImpostor(claimed: string) {
        nodes.get('a')!.setPeers(new Map([[claimed, '']]));
        const impostor = await openAs(claimed, 'mallory');
        const refused = new Promise<void>((resolve) => impostor.on('rejected', () => resolve()));
        await refused;
        return impostor;
      },
    }),
    async dispose() {
      for (const node of nodes.values()) await node.close();
      await own.close();
    },
  };
}
