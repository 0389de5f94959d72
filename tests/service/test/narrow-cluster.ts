/** Members and clients on virtual time, over a caller's transports whose links have a limited bandwidth. */
import { nextUint32, seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import type { Service } from '@dsys/core/service';
import { addressesOf, Member, serviceOf, startClient } from '@dsys/core/service/internal';
import { RaftNode } from '@dsys/raft/driver';
import { mbits, type NarrowTransport, narrowed } from '@dsys/scenario-kit/narrow-links';
import { memoryNetwork, multiplex, type Transport } from '@dsys/transport';
import { openMemory } from '@dsys/wal';
import { onTestFinished } from 'vitest';
import { transportNetwork } from '../../../packages/core/src/service/cluster/transport-network.ts';
import { TransportRequests } from '../../../packages/core/src/service/cluster/transport-requests.ts';
import { settingsOf } from '../../../packages/core/src/service/options.ts';
import { IDS, virtualTime } from './virtual-cluster.ts';

export function narrowLinks(mbitsPerSecond: number, lanes: 1 | 2 = 2) {
  const clock = new ManualClock(1_000_000);
  const { run, advance } = virtualTime(clock, []);
  const generator = seededRandom(1);
  const random = () => nextUint32(generator);
  const shape = { bytesPerMs: mbits(mbitsPerSecond), lanes, reportsActivity: true };
  /** The links to the nodes in `slow` carry 1 Mbit/s. */
  const slow = new Set<string>();
  function narrow(transport: Transport): NarrowTransport {
    const usual = narrowed(transport, clock, shape);
    const slower = narrowed(transport, clock, { ...shape, bytesPerMs: mbits(1) });
    return { ...usual, send: (to, frame, lane) => (slow.has(to) ? slower : usual).send(to, frame, lane) };
  }

  async function startCluster<C, Q>(options: object, protocol = RaftNode) {
    const name = 'test';
    const network = memoryNetwork();
    const transports = new Map<string, NarrowTransport>();
    const join = (id: string) => transports.set(id, narrow(network.join(id))).get(id)!;
    async function start(id: string) {
      const common = { name, id, members: addressesOf(IDS), create: 'if-all-empty', log: () => undefined } as const;
      const own = transportNetwork(name, join(id), undefined, random);
      const member = new Member<RaftNode>(settingsOf({ ...common, ...options }), {
        storage: openMemory(),
        clock,
        random,
        network: own,
      });
      onTestFinished(() => run(member.abandon()));
      return serviceOf(member, await member.start(protocol)) as unknown as Service<unknown, C, Q, RaftNode>;
    }
    function dial() {
      const transport = join(`c${transports.size - IDS.length + 1}`);
      return new TransportRequests(transport, multiplex(transport), random);
    }
    const members = await run(Promise.all(IDS.map(start)));
    await advance(500);
    const follower = members.find(({ id, leader }) => id !== leader)!;
    return {
      network,
      members,
      follower,
      /** Returns the bytes that one node, or all of them, have sent. */
      sentBytes: (...ids: string[]) =>
        (ids.length > 0 ? ids : [...transports.keys()]).reduce((sum, id) => sum + transports.get(id)!.sentBytes(), 0),
      /** The client starts at a follower, which is the longest path. With `canFork`, it pings as it does on TCP. */
      connect(timeoutMs = 30_000, canFork = false) {
        return startClient<C, Q>({
          name,
          members: IDS.map((id) => ({ id, address: id })),
          network: Object.assign(dial(), canFork && { fork: dial }),
          clock,
          random: () => IDS.indexOf(follower.id),
          timeoutMs,
        });
      },
    };
  }

  /** Makes calls at once, and counts them by their outcome or error. */
  async function outcomes(count: number, call: (i: number) => Promise<unknown>): Promise<Record<string, number>> {
    const counts: Record<string, number> = {};
    let pending = count;
    const record = (outcome: string) => {
      counts[outcome] = (counts[outcome] ?? 0) + 1;
      pending--;
    };
    for (let i = 0; i < count; i++)
      call(i).then(
        (result) => record(Object(result).outcome ?? 'ok'),
        ({ name, code }) => record(`${name} ${code}`),
      );
    while (pending > 0) await advance(20);
    return counts;
  }

  return { clock, run, advance, slow, narrow, startCluster, outcomes };
}
