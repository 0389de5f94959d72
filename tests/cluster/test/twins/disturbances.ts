/** The rows of the twin table. */
import { mbits } from '@dsys/scenario-kit/narrow-links';
import { isolate, SMALL_BYTES } from '@dsys/scenario-kit/recovery';
import { expect } from 'vitest';
import type { Testbed } from './testbed.ts';

export interface Roles {
  readonly leader: string;
  readonly follower: string;
}

export interface Disturbance {
  readonly forMs: number;
  /** Whether its effects show only under the same leader, so that the loss of a follower must be probed first. */
  readonly isHiddenByFailover?: true;
  /** Whether a few writes end its effects, so that the losses must be probed before the calls. */
  readonly isHiddenByWrites?: true;
  readonly needsRaftOrPaxos?: true;
  /** Whether it tests a rule that only Multi-Paxos has. */
  readonly needsPaxos?: true;
  /** The member that sets `avoidLeadership`. */
  readonly avoidingMember?: string;
  /** Returns the function that ends the disturbance. */
  begin(bed: Testbed, roles: Roles): () => unknown;
}

/** The longest pause between two Multi-Paxos campaigns, with its jitter. */
const MAX_CAMPAIGN_PAUSE_MS = 20_000;

/** A fault of one member. Returns the function that ends it. */
type Fault = (bed: Testbed, id: string) => () => void;

const injected =
  (action: (id: string) => string, repair: string): Fault =>
  ({ run }, id) => {
    run.inject(action(id));
    return () => run.inject(`${repair} ${id}`);
  };

const pause = injected((id) => `pause ${id}`, 'resume');
const crash = injected((id) => `crash ${id} 0`, 'restart');
const fullDisk = injected((id) => `full ${id}`, 'roomy');
const partition: Fault = ({ run }, id) => isolate(run, id);
const incomingLoss: Fault = ({ run }, id) => isolate(run, id, 'incoming');

const slowDisk: Fault = ({ diskDelaysMs }, id) => {
  diskDelaysMs.set(id, 1_000);
  return () => diskDelaysMs.delete(id);
};

/** The damage is done at the end, so that the disturbance's own calls do not replace the snapshot. */
const damagedSnapshots: Fault =
  ({ run }, id) =>
  () => {
    const { snapshots } = run.nodes.get(id)!.disk;
    // The store also holds the member's identity.
    const taken = snapshots.list().filter(({ name }) => name.startsWith('taken'));
    for (const { name } of taken) snapshots.damage(name);
  };

const on = (victims: readonly (keyof Roles)[] | 'all', fault: Fault, forMs: number): Disturbance => ({
  forMs,
  begin(bed, roles) {
    const ids = victims === 'all' ? bed.members : victims.map((role) => roles[role]);
    const repairs = ids.map((id) => fault(bed, id));
    return () => repairs.map((repair) => repair());
  },
});

export const DISTURBANCES = {
  /** The twin's row. As a cell, it is the control: it compares undisturbed clusters with different seeds. */
  'nothing happens': { forMs: 500, begin: () => () => undefined },
  'a follower pauses': on(['follower'], pause, 1_500),
  'the leader pauses': on(['leader'], pause, 1_500),
  'a follower is cut off': on(['follower'], partition, 5_000),
  'the leader is cut off': on(['leader'], partition, 5_000),
  'the leader receives nothing': on(['leader'], incomingLoss, 5_000),
  'all links are slow': {
    forMs: 5_000,
    begin({ links }) {
      const { bytesPerMs } = links;
      links.bytesPerMs = mbits(1);
      return () => Object.assign(links, { bytesPerMs });
    },
  },
  'one disk is slow': on(['follower'], slowDisk, 5_000),
  'all disks are slow': { ...on('all', slowDisk, 5_000), isHiddenByWrites: true },
  'the leader has a full disk': on(['leader'], fullDisk, 5_000),
  'all disks are full': on('all', fullDisk, 5_000),
  'a burst of calls arrives': {
    forMs: 500,
    begin(bed) {
      const burst = bed.burstMs(1_200, 200);
      return () => burst;
    },
  },
  'the leader restarts': on(['leader'], crash, 2_000),
  'the quorum is lost': on(['leader', 'follower'], crash, 20_000),
  'the leader has a damaged snapshot': { ...on(['leader'], damagedSnapshots, 500), isHiddenByFailover: true },
  'the clients pause': {
    forMs: 1_500,
    begin({ run, clients }) {
      // After 2 ms, their large calls are on the way.
      for (const id of clients) run.inject(`pause ${id}`, 2_000);
      return () => clients.map((id) => run.inject(`resume ${id}`));
    },
  },
  'a removal stays pending until it is cancelled': {
    // A new shard delays a removal until its clients have learned the members.
    forMs: 20_000,
    needsRaftOrPaxos: true,
    begin(bed, { leader, follower }) {
      const { probes } = bed;
      const healthy = bed.members.find((id) => id !== leader && id !== follower)!;
      const restart = crash(bed, follower);
      void probes.slowestMs([leader], ({ members }) =>
        members!.remove(healthy, { timeoutMs: 18_000 }).catch(() => undefined),
      );

      return async () => {
        expect(probes.health()).toContain(`${healthy} warns of removal-pending`);
        await probes.slowestMs([leader], ({ members }) => members!.add(healthy, healthy));
        restart();
      };
    },
  },
  // The backoff lasts an hour by design. It must delay nothing but the next return.
  'a member with avoidLeadership leads and hands over': {
    forMs: 10_000,
    needsRaftOrPaxos: true,
    avoidingMember: 'n3',
    begin({ probes }, { leader }) {
      void probes.slowestMs([leader], (member) => member.transferLeadership!('n3'));

      return async () => {
        expect(probes.leader()).toBe('n3');
        expect(await probes.untilMs(() => probes.leader() !== 'n3')).toBeLessThan(10_000);
      };
    },
  },
  // No slot is chosen meanwhile, so the pauses between Multi-Paxos campaigns reach their bound.
  'all disks stay full for a minute': {
    forMs: 500,
    needsPaxos: true,
    begin(bed) {
      const repairs = bed.members.map((id) => fullDisk(bed, id));
      return async () => {
        await bed.clock.sleep(60_000);
        for (const repair of repairs) repair();
        expect(await bed.probes.writeMs(SMALL_BYTES, 1, bed.members)).toBeLessThan(MAX_CAMPAIGN_PAUSE_MS + 2_000);
      };
    },
  },
  'an idle cluster fails over six times': {
    forMs: 0,
    needsPaxos: true,
    begin: (bed) => async () => {
      const { probes, members, clock } = bed;
      for (let i = 0; i < 6; i++) {
        const lost = probes.leader();
        const repair = partition(bed, lost);
        const hasSuccessor = () => members.some((id) => id !== lost && bed.process(id)!.endpoint.isLeader!());
        expect(await probes.untilMs(hasSuccessor)).toBeLessThan(2_000);
        repair();
        await clock.sleep(1_000);
      }
    },
  },
} satisfies Record<string, Disturbance>;
