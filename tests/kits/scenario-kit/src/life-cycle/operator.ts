/**
 * The simulated operator, whose steps the episodes combine. It survives every crash, because it belongs to no process.
 * It calls a member only from a timer of that member's process, so a paused process does nothing.
 */

import { between, pick, type Random } from '@dsys/core';
import { onAbort } from '@dsys/core/service/internal';
import type { ServiceClock, ServiceEnv } from '@dsys/sim';
import { problemAfterRecovery, type Subject } from '../recovery/index.ts';
import { CLIENT, type Cluster, INITIAL_MEMBERS } from './cluster.ts';
import { hasCode, isDiskError, type Process } from './process.ts';
import { readSnapshotFiles, writeSnapshotFiles } from './snapshot-files.ts';
import type { Deployment, Member } from './types.ts';

const POLL_MS = 50;
/** Time within which a healthy majority must serve a call. It allows for several elections and a client's failover. */
const LIVENESS_MS = 10_000;
/** A client learns the members every 10 s, and each of its surveys waits a second for a silent one. */
const CLIENT_REFRESH_MS = 13_000;

/** Whether a slow flush still lengthens a member's election timeout. `status()` does not report that. */
const hasDiskBackoff = (member: Member | null): boolean =>
  member !== null && Reflect.get(member.node, 'core').state.diskBackoffMs > 0;

export class Operator<M extends Member = Member, C = unknown> {
  readonly cluster: Cluster<M, C>;
  readonly random: Random;
  readonly covered: (name: string) => void;
  /** The members that are stopped, cut off or stalled on purpose. The operator neither calls nor probes them. */
  readonly impaired = new Set<string>();
  /** What the operator is waiting for. */
  step = '';
  private waiters: (() => void)[] = [];
  private hasFaults = true;

  constructor(cluster: Cluster<M, C>) {
    this.cluster = cluster;
    this.random = cluster.run.random;
    this.covered = cluster.covered;
  }

  /** Takes the operator's time from this clock, until its process ends. */
  useClock(clock: ServiceClock): void {
    clock.setTimer(POLL_MS, () => {
      this.useClock(clock);
      for (const resolve of this.waiters.splice(0)) resolve();
    });
  }

  async until(step: string, condition: () => boolean): Promise<void> {
    this.begin(step);
    while (!condition()) await this.nextPoll();
  }

  /** Lets the workloads run for a random time. */
  sleep(minMs: number, maxMs: number): Promise<void> {
    const endMs = this.cluster.nowMs() + between(this.random, minMs, maxMs);
    return this.until('time to pass', () => this.cluster.nowMs() >= endMs);
  }

  untilReady(ids = this.healthy()): Promise<void> {
    return this.until(`${ids.join(', ')} to be ready`, () => ids.every((id) => this.cluster.member(id) !== null));
  }

  healthy(): readonly string[] {
    return this.cluster.members.filter((id) => !this.impaired.has(id));
  }

  isLeader(id: string): boolean {
    return this.cluster.member(id)?.leader === id;
  }

  /** Ends the simulator's random faults. That also heals all links, resumes all processes and frees all disks. */
  async endFaults(): Promise<void> {
    if (!this.hasFaults) return;
    this.hasFaults = false;
    this.cluster.run.endFaults();
    await this.nextPoll();
  }

  /** Runs a task in a machine's process. Resolves with null if the machine is down, or its process or disk fails first. */
  attempt<T>(id: string, task: (process: Process<M | C>) => Promise<T>): Promise<{ readonly value: T } | null> {
    const process = this.cluster.process(id);
    if (process === undefined) return Promise.resolve(null);

    return new Promise((resolve, reject) => {
      onAbort(process.env.signal, () => resolve(null));
      process.env.clock.nextTurn(() =>
        task(process).then(
          (value) => resolve({ value }),
          (error: unknown) => (isDiskError(error) ? resolve(null) : reject(error)),
        ),
      );
    });
  }

  /** Repeats a call on random healthy members until it succeeds. */
  async call<T>(step: string, call: (member: M) => Promise<T>): Promise<T> {
    this.begin(step);
    for (; ; await this.nextPoll()) {
      const id = pick(this.random, this.healthy());
      const member = this.cluster.member(id);
      if (member === null) continue;
      try {
        const result = await this.attempt(id, () => call(member));
        if (result !== null) return result.value;
      } catch (error) {
        if (!this.cluster.isExpected(error)) throw error;
        this.step = `${step} (${error})`;
      }
    }
  }

  async transferLeadership(to: string): Promise<void> {
    this.begin(`${to} to become the leader`);
    for (; !this.isLeader(to); await this.nextPoll()) {
      const from = this.healthy().find((id) => this.isLeader(id));
      if (from === undefined) continue;
      const { node } = this.cluster.member(from)!;
      await this.attempt(from, () => node.transferLeadership(to, {}).catch(() => undefined));
    }
  }

  /** Stops a machine's service until `start`. */
  async stop(id: string, how: 'close' | 'kill' | 'wipe'): Promise<void> {
    const { cluster } = this;
    this.impaired.add(id);
    cluster.stopped.add(id);

    if (how === 'close') {
      this.begin(`${id} to close`);
      await this.attempt(id, async (process) => {
        const member = cluster.member(id);
        process.handle = null;
        await member?.close();
      });
    }

    await this.reboot(id, how === 'wipe' ? 'wipe' : 'restart');
  }

  /** Stops a machine's service and deletes its log, but keeps its snapshots and its identity, as `rm DIR/*` does. */
  async deleteLog(id: string): Promise<void> {
    const onDisk = async <T>(task: (env: ServiceEnv) => Promise<T>): Promise<T> => {
      for (this.begin(`the disk of ${id}`); ; await this.reboot(id, 'restart')) {
        const result = await this.attempt(id, ({ env }) => task(env));
        if (result !== null) return result.value;
      }
    };
    await this.stop(id, 'kill');
    const files = await onDisk(readSnapshotFiles);
    await this.reboot(id, 'wipe');
    await onDisk((env) => writeSnapshotFiles(env, files));
  }

  /** Starts a machine's service, without waiting until it is ready. */
  async start(id: string, changes: Partial<Deployment> = {}): Promise<void> {
    this.configure(id, changes);
    this.cluster.stopped.delete(id);
    await this.reboot(id, 'restart');
    this.impaired.delete(id);
  }

  /** Changes the configuration for a machine's next start. */
  configure(id: string, changes: Partial<Deployment>): void {
    const { deployments } = this.cluster;
    deployments.set(id, { ...deployments.get(id)!, ...changes });
  }

  /** Ends the random faults, and requires every workload's probe to succeed on the healthy members and the client. */
  async expectAvailable(situation: string): Promise<void> {
    const { cluster } = this;
    await this.endFaults();
    const ids = cluster.stopped.has(CLIENT) ? this.healthy() : [...this.healthy(), CLIENT];
    this.begin(`calls to succeed ${situation}`);
    cluster.isProbing = true;

    await Promise.all(
      ids.map((id) =>
        this.probe(id).catch((error: unknown) => {
          throw new Error(`${id} is unavailable ${situation}: ${error}`);
        }),
      ),
    );
    cluster.isProbing = false;
  }

  /** Ends the workloads' loops, and requires the cluster to be as healthy and as fast as one that had no faults. */
  async expectNormal(): Promise<void> {
    const { cluster } = this;
    const { run, members, application } = cluster;
    this.begin('the cluster to be back to normal');
    cluster.isProbing = true;
    for (const id of run.nodes.keys()) cluster.process(id)?.stopRepeating();

    const subject: Subject = {
      run,
      members,
      clients: cluster.stopped.has(CLIENT) ? [] : [CLIENT],
      clock: cluster.process(CLIENT)!.env.clock,
      process: (id) => {
        const process = cluster.process(id);
        if (!process?.handle) return undefined;
        const { env, handle } = process;
        const ofMember = {
          health: () => (handle as M).health(),
          isLeader: () => this.isLeader(id),
          term: () => (handle as M).node.status().term,
        };
        return { env, endpoint: { ...application.probeCalls!(handle, id), ...(id !== CLIENT && ofMember) } };
      },
      isExpectedWarning: (id, code) => cluster.isExpectedWarning(id, code),
    };

    // Until it has learned of a membership change, a client may fail over to a member that has gone.
    const isClientBehind = subject.clients.length > 0 && members !== INITIAL_MEMBERS;
    const refreshedAtMs = cluster.nowMs() + (isClientBehind ? CLIENT_REFRESH_MS : 0);

    // A leader's backoff does not delay its successor.
    const isSettling = () =>
      cluster.nowMs() < refreshedAtMs || members.some((id) => !this.isLeader(id) && hasDiskBackoff(cluster.member(id)));
    const problem = await problemAfterRecovery(subject, { ...application.allowances?.(run), isSettling });
    if (problem !== null) throw new Error(problem);
  }

  /**
   * A probe is repeated only if a burst has filled its queue, if an earlier injected I/O error ends its process, or if it has
   * waited for a session that was refused before a repair.
   */
  private async probe(id: string): Promise<void> {
    const { cluster } = this;
    const endMs = cluster.nowMs() + LIVENESS_MS;
    for (; cluster.nowMs() < endMs; await this.nextPoll()) {
      const result = await this.attempt(id, async (process) => {
        const { handle } = process;
        if (handle === null) return false;

        try {
          await Promise.all(
            cluster.activities.map(({ probe }) => probe?.(handle, { timeoutMs: LIVENESS_MS }, process)),
          );
          return true;
        } catch (error) {
          if (process.env.storage.status().failure === null && !hasCode(error, 'overloaded', 'diverged')) throw error;
          return false;
        }
      });
      if (result?.value) return;
    }
    throw new Error(`it did not become ready within ${LIVENESS_MS} ms`);
  }

  private async reboot(id: string, action: 'restart' | 'wipe'): Promise<void> {
    const { run } = this.cluster;
    run.inject(`crash ${id} 0`);
    run.inject(`${action} ${id}`);
    await this.sleep(1, 1);
  }

  private begin(step: string): void {
    this.step = step;
    this.cluster.note('the operator waits for', step);
  }

  private nextPoll(): Promise<void> {
    return new Promise((resolve) => this.waiters.push(resolve));
  }
}
