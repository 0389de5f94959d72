/** Members and clients on loopback, in this process. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { newFolder } from '@dsys/machine-kit';
import { freePort } from '@dsys/machine-kit/ports';
import type { WatchedTransport } from '@dsys/transport';
import { PinnedCertificate, Port } from '@dsys/transport/port';
import { onTestFinished } from 'vitest';
import { checkClusterFile, connect, defineService, replicate } from '../../src/entry-points/service.ts';
import { PEER_PROTOCOL } from '../../src/service/tcp/protocol.ts';
import { certificateFor, createCluster } from './directories.ts';

const counter = defineService({ state: { count: 0 }, commands: { add: (state) => ++state.count } });

export function closing<T extends { close(): Promise<void> }>(resource: T): T {
  onTestFinished(() => resource.close());
  return resource;
}

export async function setUp() {
  const root = newFolder('dsys-pbft-service-');
  const cluster = await createCluster(root, ['alice', 'bob']);
  const common = (name: string) => ({ cluster, dir: join(root, name), log: () => undefined });
  const start = (name: string, more = {}) =>
    replicate({ ...counter, ...common(name), accept: () => true, nodeOptions: { threads: 0 }, ...more }).then(closing);
  const open = (name: string, more = {}) => connect<typeof counter>({ ...common(name), ...more }).then(closing);
  const { clusterId, addresses } = checkClusterFile(cluster);
  const keyOf = (name: string) => readFileSync(join(root, name, 'signing.key'));
  /** The holder's own key, in a certificate that names `claimed`. It takes any other side for `peer`. */
  const policyOf = (holder: string, claimed: string, peer = 'n1') =>
    new PinnedCertificate({ cert: certificateFor(join(root, holder), claimed), key: keyOf(holder) }).policy(() => peer);
  const listen = (self: string, address: string, policy: ReturnType<typeof policyOf>, more = {}) =>
    Port.open({
      ...{ self, listen: address, security: { policy }, ...more },
      onRequest: async () => Buffer.from('[]'),
      probe: () => ({ live: true, ready: true }),
    }).then(closing);

  /** Poses as the member n2 towards n1. Only one side knows the other's address. */
  async function poseAsMember(holder: string, dialler: 'n1' | 'n2'): Promise<string> {
    const unknown = `127.0.0.1:${await freePort()}`;
    const port = await listen('n2', dialler === 'n1' ? addresses[1]! : unknown, policyOf(holder, 'n2'));
    const peers = new Map([['n1', dialler === 'n2' ? addresses[0]! : unknown]]);
    const transport = await port.openTransport({
      clusterId,
      peers,
      incarnation: 1,
      boot: 9,
      protocol: PEER_PROTOCOL,
    });
    // A listener reports `up` before the dialler has checked it, so only a frame from n1 proves acceptance.
    return outcomeOf(transport, dialler === 'n2').finally(() => port.close());
  }
  return { root, cluster, clusterId, addresses, start, open, keyOf, policyOf, listen, poseAsMember };
}

export const outcomeOf = (transport: WatchedTransport, trustsUp = true) =>
  new Promise<string>((resolve) => {
    transport.on('rejected', ({ reason }) => resolve(reason));
    if (trustsUp) transport.on('up', () => resolve('accepted'));
    else transport.receive(() => resolve('accepted'));
  });
