/**
 * An operator who changes the cluster while the faults last. Every change keeps the core a quorum, and must complete.
 * The exception is the promotion of a learner that has stopped or cannot write, which must be refused.
 */
import { between, chance, pick, type Random } from '@dsys/core';
import type { ServiceEnv } from '@dsys/sim';
import type { MemoryStorage } from '@dsys/wal';
import type { Voter } from '../membership/types.ts';
import { type Cluster, SPARES } from './cluster.ts';
import type { Change, ChangeResult, Handle, Membership, StepName } from './types.ts';

export const CHANGES_END = 'membership changes complete, unless they would promote a broken learner';

export const CALLS_END = 'every call ends';
export const OPTIONS_CHANGE = 'the operator restarts the members with other options';

const POLL_MS = 250;
const REQUEST_TIMEOUT_MS = 120_000;
/**
 * Raft refuses a broken learner after 20 election timeouts. Each takes up to 600 ms plus four times the leader's backoff,
 * which is up to two flushes of 1.5 s, because a write may wait for an earlier one.
 */
const REFUSAL_TIMEOUT_MS = 260_000;
/** A change takes several writes, each of which may follow an election on slow disks. */
const CHANGE_MS = 180_000;
const MAX_CALL_MS = 120_000;
const QUIET_AFTER_MS = 60_000;
const QUIET_MS = 15_000;
const BREAKAGES = ['stopped', 'full', 'hung'] as const;

/** The coverage assertions that each step meets. */
export const casesOf = (step: StepName): string[] =>
  step === 'promote a broken learner'
    ? BREAKAGES.map((breakage) => `a ${breakage} learner is not promoted`)
    : [`the operator completes the step "${step}"`];

const voter = (id: string): Voter => ({ id, incarnation: 1, address: id });

export class Operator {
  /** While it is true, the clients hold back their calls. */
  holdsClients = false;
  private readonly cluster: Cluster;
  private readonly random: Random;
  private readonly spares = [...SPARES];
  /** The members that get the operator's requests. */
  private contacts: readonly string[];
  private members: Membership;
  private lastResult = 'none';
  private env: ServiceEnv | null = null;
  private waiters: (() => void)[] = [];

  constructor(cluster: Cluster) {
    this.cluster = cluster;
    this.random = cluster.run.random;
    this.contacts = cluster.core;
    this.members = { voters: cluster.founders.map(voter), learners: [] };
  }

  /** Takes the operator's time from this process, until it ends. */
  useProcess(env: ServiceEnv): void {
    this.env = env;
    env.clock.setTimer(POLL_MS, () => {
      this.useProcess(env);
      for (const resolve of this.waiters.splice(0)) resolve();
    });
  }

  /** Reports a finding to the invariants. */
  note(what: string, value: string): void {
    this.env!.note(what, value);
  }

  async until(condition: () => boolean): Promise<void> {
    while (!condition()) await this.nextPoll();
  }

  sleep(minMs: number, maxMs: number): Promise<void> {
    const endMs = this.cluster.nowMs() + between(this.random, minMs, maxMs);
    return this.until(() => this.cluster.nowMs() >= endMs);
  }

  /** Takes a step. It adds at most one spare. */
  async take(step: StepName): Promise<void> {
    this.note('the operator begins', step);
    if (step === 'promote a broken learner') return this.promoteBrokenLearner();

    if (step === 'restart') {
      await this.restart(pick(this.random, this.healthyVoters()));
    } else if (step === 'add voter') {
      await this.withQuietPeriod(this.add('add voter'));
    } else if (step === 'promote') {
      await this.withQuietPeriod(this.complete('promote', await this.add('add learner')));
    } else if (step === 'move') {
      await this.move();
    } else if (step === 'replace') {
      await this.replace();
    } else {
      await this.removeFaultyVoter();
    }
    this.note('covered', casesOf(step)[0]!);
  }

  /** Restarts the core's members with other options, one at a time. The other machines get them at their next start. */
  async changeOptions(): Promise<void> {
    const { cluster } = this;
    for (const id of [...cluster.outside, ...SPARES]) cluster.reconfigured.add(id);

    for (const id of cluster.core) {
      await this.sleep(1_000, 6_000);
      await this.untilNextWrite();
      cluster.reconfigured.add(id);
      await this.restart(id);

      // A service starts only once it reaches the leader, and a leader outside the core may have no link to it.
      if (cluster.outside.length === 0) {
        await this.within(`${id} to start with other options`, async () => cluster.isReady(id));
      }
    }
    await this.untilNextWrite();
    this.note('covered', OPTIONS_CHANGE);
  }

  /** Waits until each call that is in progress has ended, or its process has. */
  async expectCallsToEnd(): Promise<void> {
    const { cluster } = this;
    const calls = [...cluster.pendingCalls];
    const findPending = () => calls.find((call) => cluster.pendingCalls.has(call) && !call.env.signal.aborted);
    const endMs = cluster.nowMs() + MAX_CALL_MS;
    await this.until(() => findPending() === undefined || cluster.nowMs() > endMs);

    const call = findPending();
    if (call !== undefined) {
      this.note(CALLS_END, `A ${call.method} on ${call.env.id} has not ended within ${MAX_CALL_MS / 1_000} s.`);
    }
  }

  /** A restart in a minimal core is an outage. Without a write between two, they would add up to a stall. */
  private untilNextWrite(): Promise<void> {
    const { acknowledgedWrites } = this.cluster;
    return this.until(() => this.cluster.acknowledgedWrites > acknowledgedWrites);
  }

  /**
   * Raft promotes a learner only after a round of catch-up that takes less than an election timeout (thesis §4.2.1). Under
   * steady writes, a learner with a slower disk has no such round. So if a promotion takes long, the clients pause once.
   */
  private async withQuietPeriod(promotion: Promise<unknown>): Promise<void> {
    const { cluster } = this;
    const quietAtMs = cluster.nowMs() + QUIET_AFTER_MS;
    let isOver = false;
    const pause = async (): Promise<void> => {
      await this.until(() => isOver || cluster.nowMs() >= quietAtMs);
      if (isOver) return;
      this.holdsClients = true;
      await this.until(() => isOver || cluster.nowMs() >= quietAtMs + QUIET_MS);
      this.holdsClients = false;
    };

    void pause();
    await promotion;
    isOver = true;
  }

  private healthyVoters(): string[] {
    return this.members.voters.map(({ id }) => id).filter((id) => !this.cluster.outside.includes(id));
  }

  private async restart(id: string, downMs = 1_000): Promise<void> {
    const { run } = this.cluster;
    run.inject(`crash ${id} 0`);
    run.inject(`restart ${id}`, 1_000 * between(this.random, 0, downMs));
    await this.sleep(downMs, downMs);
  }

  private async add(type: 'add learner' | 'add voter'): Promise<Voter> {
    const member = voter(this.spares.shift()!);
    this.cluster.inUse.add(member.id);
    await this.restart(member.id, 0);
    await this.complete(type, member);
    await this.within(`${member.id} to start`, async () => this.cluster.isReady(member.id));
    return member;
  }

  /** A move needs a majority without the member, so a voter of a minimal core stays where it is. */
  private async move(): Promise<void> {
    const healthy = this.healthyVoters();
    const hasSlack = 2 * (healthy.length - 1) > this.members.voters.length;
    const id = hasSlack ? pick(this.random, healthy) : (await this.add('add learner')).id;
    await this.complete('move', { ...voter(id), address: `${id}-moved` });
    await this.restart(id);
  }

  /** Adds a voter, asks a healthy one to remove itself, and then stops that one. */
  private async replace(): Promise<void> {
    const { cluster } = this;
    const id = pick(this.random, cluster.core);
    await this.withQuietPeriod(this.add('add voter'));

    cluster.removed.add(id);
    this.contacts = this.healthyVoters();
    await this.within(`the call in which ${id} removes itself to end`, async () => {
      await cluster.call(id, (handle) => handle.change!(this.changeOf('remove', voter(id))));
      return true;
    });
    await this.complete('remove', voter(id));

    cluster.inUse.delete(id);
    await this.restart(id);
  }

  private async removeFaultyVoter(): Promise<void> {
    const faulty = this.members.voters.find(({ id }) => this.cluster.outside.includes(id));
    if (faulty !== undefined) await this.complete('remove', faulty);
  }

  /** If the clients are idle, the learner has every entry although it is broken. */
  private async promoteBrokenLearner(): Promise<void> {
    const { cluster, random } = this;
    const learner = await this.add('add learner');
    const { id } = learner;
    this.holdsClients = chance(random, 0.7);
    await this.sleep(2_000, 6_000);

    const breakage = pick(random, BREAKAGES);
    if (breakage === 'hung') {
      await cluster.call(id, async (_, { storage }) => (storage as MemoryStorage).hang());
    } else {
      cluster.run.inject(breakage === 'full' ? `full ${id}` : `crash ${id} 0`);
    }
    await this.sleep(POLL_MS, pick(random, [POLL_MS, 3_000]));

    const promotion = { ...this.changeOf('promote', learner), timeoutMs: REFUSAL_TIMEOUT_MS };
    const isRefused = async (): Promise<boolean> => {
      const { type } = await this.request(promotion);
      if (type === 'changed') throw new Error(`The ${breakage} learner ${id} was promoted.`);
      return type === 'refused';
    };
    const refusal = this.within(`the promotion of ${id} to be refused`, isRefused, CHANGE_MS + REFUSAL_TIMEOUT_MS);
    const release = this.sleep(1_000, 1_000).then(() => (this.holdsClients = false));
    await Promise.all([refusal, release]);

    this.note('covered', `a ${breakage} learner is not promoted`);
    await this.complete('remove', learner);
  }

  private changeOf(type: Change['type'], member: Voter): Change {
    const without = (list: readonly Voter[]) => list.filter(({ id }) => id !== member.id);
    const [voters, learners] = [without(this.members.voters), without(this.members.learners)];
    const wasVoter = voters.length < this.members.voters.length;
    const isVoter = type === 'move' ? wasVoter : type === 'add voter' || type === 'promote';
    if (type !== 'remove') (isVoter ? voters : learners).push(member);
    return { type, member, target: { voters, learners }, timeoutMs: REQUEST_TIMEOUT_MS };
  }

  /** Repeats a change until it succeeds. */
  private async complete(type: Change['type'], member: Voter): Promise<void> {
    if (type === 'remove') this.cluster.removed.add(member.id);
    const change = this.changeOf(type, member);
    await this.within(
      `"${type} ${member.id}" to complete`,
      async () => (await this.request(change)).type === 'changed',
    );
    this.members = change.target;
  }

  private async request(change: Change): Promise<ChangeResult> {
    const { cluster } = this;
    const ask = (handle: Handle) => handle.change!(change);
    const first = await cluster.call(pick(this.random, this.contacts), ask);
    const result = (first && (await cluster.redirected(first, ask))) ?? { type: 'failed' };
    this.lastResult = result.detail ?? result.type;
    return result;
  }

  /** Repeats an attempt until it returns true. The time limit also applies if an attempt never ends. */
  private async within(goal: string, attempt: () => Promise<boolean>, limitMs: number = CHANGE_MS): Promise<void> {
    const endMs = this.cluster.nowMs() + limitMs;
    let isDone = false;
    const repeat = async (): Promise<void> => {
      while (!(await attempt())) await this.nextPoll();
      isDone = true;
    };

    await Promise.race([repeat(), this.until(() => isDone || this.cluster.nowMs() > endMs)]);
    if (!isDone) {
      throw new Error(`The operator waited ${limitMs / 1_000} s for ${goal}. Last result: ${this.lastResult}`);
    }
  }

  private nextPoll(): Promise<void> {
    return new Promise((resolve) => this.waiters.push(resolve));
  }
}
