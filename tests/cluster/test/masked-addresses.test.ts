/** Members whose addresses are URLs with credentials. */
import { withBufferedSnapshots } from '@dsys/core';
import { CasRegister, MultiPaxosNode } from '@dsys/paxos/driver';
import { QuorumNode } from '@dsys/quorum/driver';
import { RaftNode } from '@dsys/raft/driver';
import { NodeCluster } from '@dsys/scenario-kit/manual-time';
import { memoryNetwork } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';

const IDS = ['n1', 'n2', 'n3'];
const members = IDS.map((id) => ({ id, address: `wss://app:secret@${id}.example/?token=secret` }));
/** These addresses differ only in their tokens, so they are equal once masked. */
const behindOneHost = IDS.map((id) => ({ id, address: `wss://hub.example/7Hsecret9-${id}` }));
const stateMachine = () =>
  withBufferedSnapshots({
    apply: (entries) => entries.map(({ bytes }) => bytes),
    snapshot: () => Uint8Array.of(),
    restore() {},
  });

const voters = { listOf: (node) => node.status().members.voters, targetOf: (list) => ({ voters: list, learners: [] }) };
const ring = { listOf: (node) => node.status().ring.members, targetOf: (list) => list };

describe.each([
  ['RaftNode', RaftNode, (members) => ({ members, stateMachine: stateMachine() }), voters],
  ['MultiPaxosNode', MultiPaxosNode, (members) => ({ members, stateMachine: stateMachine() }), voters],
  ['CasRegister', CasRegister, (members) => ({ members }), voters],
  ['QuorumNode', QuorumNode, (members) => ({ nodes: members, n: 2 }), ring],
])('%s', (_, Node, optionsOf, { listOf, targetOf }) => {
  async function start(list = members) {
    const [cluster, network] = [new NodeCluster(), memoryNetwork()];
    onTestFinished(() => cluster.close());
    const reports: unknown[] = [];
    const transports = new Map(IDS.map((id) => [id, network.join(id)]));
    for (const [id, transport] of transports) {
      const parts = { transport, storage: openMemory() };
      const common = { cluster: 'c', id, clock: cluster.clock, log: (...line) => reports.push(line) };
      const node = await cluster.during(
        cluster.keep(parts, Node.bootstrap({ ...common, ...parts, ...optionsOf(list) })),
      );
      if (Node !== QuorumNode) node.on('configuration', (event) => reports.push(event));
    }

    const nodes = [...cluster.nodes.values()];
    await cluster.until(() => nodes.every((node) => node.health().ready));
    const node = nodes.find((each) => each.status().role === 'leader') ?? nodes[0];
    const [kept, removed] = listOf(node).filter(({ id }) => id !== node.id);
    return { cluster, node, kept, removed, reports, transport: transports.get(node.id) };
  }

  test.each([
    ['wss://***@ID.example/?***', members],
    ['wss://hub.example/***', behindOneHost],
  ])('reports %s, and a change from its status keeps the full addresses', async (masked, list) => {
    const { cluster, node, kept, removed, reports, transport } = await start(list);
    expect(kept.address).toBe(masked.replace('ID', kept.id));

    const result = await cluster.during(
      node.changeMembers(targetOf(listOf(node).filter(({ id }) => id !== removed.id))),
    );
    expect(result.outcome).toBe('changed');
    expect(transport.peerAddresses().get(kept.id)).toBe(list.find(({ id }) => id === kept.id).address);
    expect(JSON.stringify([result, node.status(), node.health(), reports])).not.toContain('secret');
  });

  test("refuses another member's masked address", async () => {
    const { cluster, node, kept, removed } = await start();
    const list = listOf(node).map((each) => (each.id === kept.id ? { ...each, address: removed.address } : each));
    const { message } = await cluster.during(node.changeMembers(targetOf(list)).catch((error) => error));
    expect(message).toContain(`The address of ${kept.id} is masked`);
  });
});
