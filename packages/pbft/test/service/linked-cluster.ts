/** A service on virtual time, whose members and clients have lossless links of one shape. */
import { type LinkShape, narrowed } from '@dsys/scenario-kit/narrow-links';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { onTestFinished } from 'vitest';
import { Deployment, MEMBERS } from '../../sim/service/deployment.ts';
import type { PbftCluster } from '../../src/cluster.ts';
import { defineService } from '../../src/service/replicated/definition.ts';
import { virtualTime } from './virtual-time.ts';

const files = defineService({
  state: { count: 0, kept: [] as Uint8Array[] },
  commands: {
    put: (state, _content?: Uint8Array) => ++state.count,
    allocate: ({ kept }, bytes: number) => kept.push(new Uint8Array(bytes)),
    parse: (_, text: string) => JSON.parse(text),
  },
  queries: { get: (_, bytes: number) => new Uint8Array(bytes) },
});

export async function linkedCluster(shape: LinkShape, limits: Partial<PbftCluster> = {}, nodeOptions = {}) {
  const time = virtualTime(20);
  const { clock, run } = time;
  const deployment = new Deployment(limits);
  const [peers, clients] = [memoryNetwork(), memoryNetwork()];
  const machines = MEMBERS.map((id) => ({
    transport: narrowed(peers.join(id), clock, shape),
    clientTransport: narrowed(clients.join(id), clock, shape),
    storage: openMemory(),
    clock,
  }));
  const members = await run(Promise.all(machines.map((each) => deployment.start(each, { ...files, nodeOptions }))));
  const uplink = narrowed(clients.join('c1'), clock, shape);
  const db = deployment.connect<typeof files.commands, typeof files.queries>(uplink, clock);
  onTestFinished(async () => void (await run(Promise.all([db, ...members].map((each) => each.close())))));
  await run(db.call.put());
  const peerBytes = () => machines.reduce((sum, { transport }) => sum + transport.sentBytes(), 0);
  return { ...time, db, members, peers, uplink, peerBytes };
}
