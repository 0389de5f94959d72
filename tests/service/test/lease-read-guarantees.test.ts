/** A leader with `leaseReads` answers reads without a round trip, so no successor may commit while its lease lasts. */
import { seededRandom } from '@dsys/core';
import { ManualClock } from '@dsys/core/driver';
import * as paxos from '@dsys/paxos/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { memoryNetwork } from '@dsys/transport';
import { MemoryDisk, openMemory } from '@dsys/wal';
import { describe, expect, onTestFinished, test } from 'vitest';
import { counter, IDS, virtualTime } from './virtual-cluster.ts';

const PROTOCOLS = [
  ['Raft', raft.replicateIn],
  ['Multi-Paxos', paxos.replicateIn as unknown as typeof raft.replicateIn],
] as const;

const ELECTION_TIMEOUT_MS = { min: 600, max: 900 };
const LEASE_READS = { leaseReads: { maxDriftPpm: 1_000 } };
const TIMED_OUT = { name: 'NotApplied', code: 'timeout' };

describe.each(PROTOCOLS)('lease reads on %s', (_, replicateIn) => {
  /** Starts three members whose transport reports lost peers, as TCP does. */
  async function startCluster(tuning: object) {
    const clock = new ManualClock(1_000_000);
    const { run, advance } = virtualTime(clock, []);
    const network = memoryNetwork();
    const random = seededRandom(1);
    const disks = new Map(IDS.map((id) => [id, new MemoryDisk()]));
    const lossListeners = new Set<(peer: string) => void>();
    const onPeerLost = (listener: (peer: string) => void) => {
      lossListeners.add(listener);
      return () => void lossListeners.delete(listener);
    };
    const start = async (id: string, more: object) => {
      const transport = Object.assign(network.join(id), { onPeerLost });
      const environment = { id, transport, storage: openMemory(disks.get(id)), clock, random };
      const nodeOptions = { electionTimeoutMs: ELECTION_TIMEOUT_MS, ...more };
      const member = await replicateIn(environment, { ...counter, nodeOptions });
      onTestFinished(() => run(member.close()));
      return member;
    };
    const members = await run(Promise.all(IDS.map((id) => start(id, tuning))));
    await advance(100);
    const leader = members.find((member) => member.leader === member.id)!;
    const follower = members.find((member) => member !== leader)!;
    return {
      clock,
      network,
      run,
      advance,
      start,
      leader,
      follower,
      member: (id: string) => members.find((member) => member.id === id)!,
      /** The followers see their connections to the leader break, while it keeps running. */
      disconnectLeader() {
        network.lose(({ from, to }) => from === leader.id || to === leader.id);
        for (const listener of lossListeners) listener(leader.id);
      },
    };
  }

  test('if the leader serves none, followers that lose it elect a successor before the election timeout', async () => {
    const { clock, run, follower, disconnectLeader } = await startCluster({});
    const sinceMs = clock.now();
    disconnectLeader();
    await run(follower.call.add(1));
    expect(clock.now() - sinceMs).toBeLessThan(ELECTION_TIMEOUT_MS.min / 2);
  });

  test('raft R11, paxos P13: followers that lose the leader commit nothing until its lease has ended', async () => {
    const { run, leader, follower, disconnectLeader } = await startCluster(LEASE_READS);
    disconnectLeader();
    expect(await run(leader.query.count())).toBe(0);
    await run(follower.call.add(1));
    await expect(run(leader.with({ timeoutMs: 100 }).query.count())).rejects.toMatchObject(TIMED_OUT);
  });

  test('a declaration from before the leader restarted with leaseReads does not shorten its lease', async () => {
    const { network, run, advance, start, leader, follower, member, disconnectLeader } = await startCluster({});
    // The followers keep the old declaration, because that of the interim leader is lost.
    network.lose(({ frame }) => Buffer.from(frame).includes('failover'));
    await run(leader.close());
    const restarted = await run(start(leader.id, LEASE_READS));
    await advance(ELECTION_TIMEOUT_MS.min);
    await run(member(follower.leader!).node.transferLeadership(leader.id));
    await advance(200);
    disconnectLeader();
    expect(await run(restarted.query.count())).toBe(0);
    await run(follower.call.add(1));
    await expect(run(restarted.with({ timeoutMs: 100 }).query.count())).rejects.toMatchObject(TIMED_OUT);
  });

  test('a system suspend ends the lease, although the monotonic clock stands still', async () => {
    const { clock, run, leader, disconnectLeader } = await startCluster(LEASE_READS);
    disconnectLeader();
    clock.suspend(3_000);
    await expect(run(leader.with({ timeoutMs: 100 }).query.count())).rejects.toMatchObject(TIMED_OUT);
  });
});
