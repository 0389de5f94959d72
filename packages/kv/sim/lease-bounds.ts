/**
 * Checks that an abandoned lease ends in time. It may outlive its TTL by the time without a working leader, one grace
 * period, and one checkpoint interval for each leader that ends without a handover.
 */
import { pick } from '@dsys/core';
import type { Episode, Workload } from '@dsys/scenario-kit/life-cycle';
import type { KvMember } from '../src/driver/kv-member.ts';

const TTL_MS = 2_000;
/** The documented values for this TTL. */
const GRACE_MS = TTL_MS;
const CHECKPOINT_INTERVAL_MS = TTL_MS / 2;

const grant = async (kv: KvMember): Promise<bigint> => (await kv.backend.grantLease(TTL_MS / 1_000, 0n)).id;

const ONE_LEADER = 'an abandoned lease expires under one leader';
const SEVERAL_LEADERS = 'an abandoned lease expires under a later leader';
/** A leader counts as working between two of its writes, if they complete within this time of each other. */
const WORKING_GAP_MS = 300;
/** Time that such a leader may take to notice a lease, confirm its leadership and commit an entry. */
const REACTION_MS = 2 * WORKING_GAP_MS;

/** Under random faults, any handover can fail, so each change of leader counts as a crash. */
export const abandonedLeases: Workload<KvMember> = {
  invariant: 'an abandoned lease does not outlive its bound',
  cases: [ONE_LEADER, SEVERAL_LEADERS],
  share: 0.15,
  create({ violated, covered }, cluster) {
    let lease: { id: bigint; restores: number; workingMsByTerm: Map<number, number> } | null = null;

    function checkAlive(workingMsByTerm: ReadonlyMap<number, number>): void {
      const earlier = [...workingMsByTerm.values()];
      let idleMs = earlier.pop()! - REACTION_MS;
      for (const ms of earlier) idleMs += Math.max(0, ms - REACTION_MS - CHECKPOINT_INTERVAL_MS);
      if (idleMs > TTL_MS + (earlier.length > 0 ? GRACE_MS : 0))
        violated(
          `A lease of ${TTL_MS} ms is alive after these working times by term: ${JSON.stringify([...workingMsByTerm])}.`,
        );
    }

    return {
      onMember(kv, process) {
        let wroteMs = Number.NEGATIVE_INFINITY;
        process.repeat(async () => {
          if (kv.leader !== kv.id) return;
          const { term } = kv.status();
          const { restores } = cluster;
          // A restore starts all leases afresh.
          if (lease?.restores !== restores) {
            lease = { id: await grant(kv), restores, workingMsByTerm: new Map([[term, 0]]) };
            wroteMs = cluster.nowMs();
          }
          const { id, workingMsByTerm } = lease;
          const [ids] = await Promise.all([kv.backend.listLeases(), kv.delete('probe')]);
          const gapMs = cluster.nowMs() - wroteMs;
          wroteMs = cluster.nowMs();
          if (!ids.includes(id)) {
            covered(workingMsByTerm.size === 1 ? ONE_LEADER : SEVERAL_LEADERS);
            lease = null;
          } else if (gapMs <= WORKING_GAP_MS && kv.status().term === term) {
            workingMsByTerm.set(term, (workingMsByTerm.get(term) ?? 0) + gapMs);
            checkAlive(workingMsByTerm);
          }
        }, 250);
      },
    };
  },
};

const CHANGES = ['transfer', 'close', 'kill'] as const;
const expiredAfter = (change: string): string => `a lease expires although no leader lasts its TTL (${change})`;
/** Without faults, a new leader starts its timers within one tick and one round trip. */
const TAKEOVER_MS = 150;

/** Replaces each leader before it has led for one TTL, so that only checkpoints can end the lease. */
export const shortLeaderships: Episode<KvMember, never> = {
  cases: CHANGES.map(expiredAfter),
  async run(operator) {
    const { cluster, random } = operator;
    await operator.expectAvailable('before the changes of leader');
    const lease = await operator.call('a lease', grant);
    const isAlive = async () => (await operator.call('the leases', (kv) => kv.backend.listLeases())).includes(lease);
    const term = (): number => Math.max(...cluster.members.map((id) => cluster.member(id)!.status().term));
    const changes: string[] = [];
    let idleMs = 0;
    while (await isAlive()) {
      const [startMs, startTerm] = [cluster.nowMs(), term()];
      await operator.sleep(0.3 * TTL_MS, 0.7 * TTL_MS);
      // False hints at a majority can replace the leader without a handover, which counts like a crash.
      const lostMs = (term() - startTerm) * (CHECKPOINT_INTERVAL_MS + TAKEOVER_MS);
      const ledMs = Math.max(0, cluster.nowMs() - startMs - TAKEOVER_MS - lostMs);
      if (!(await isAlive())) break;
      if (idleMs + ledMs > TTL_MS + GRACE_MS + TAKEOVER_MS)
        throw new Error(`A lease of ${TTL_MS} ms is alive after ${idleMs + ledMs} ms under leaders (${changes}).`);

      const change = pick(random, ['transfer', 'transfer', ...CHANGES] as const);
      const leader = cluster.members.find((id) => operator.isLeader(id))!;
      changes.push(change);
      idleMs += change === 'kill' ? Math.max(0, ledMs - CHECKPOINT_INTERVAL_MS) : ledMs;
      if (change === 'transfer') {
        const successor = pick(
          random,
          cluster.members.filter((id) => id !== leader),
        );
        await operator.attempt(leader, ({ handle }) => handle!.transferLeadership(successor, { timeoutMs: 5_000 }));
      } else {
        await operator.stop(leader, change);
        await operator.start(leader);
        await operator.untilReady();
      }
    }
    for (const change of changes) operator.covered(expiredAfter(change));
  },
};
