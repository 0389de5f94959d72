/** Moves a cluster's members between the latest release and the current code, under load, over TLS and on files. */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { newScratch } from '@dsys/machine-kit';
import { expect, onTestFinished } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis, type Version } from './apis.ts';
import { NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { SEGMENT_BYTES } from './clusters-0.1.0.ts';

/** What a member runs. */
interface Deployment {
  readonly version: Version;
  /** Whether the application has a second version of its command. */
  readonly hasNewCommand?: boolean;
  /** The format level, or PBFT's version, above which an option keeps the cluster from rising. */
  readonly heldAt?: number;
}

type Restart = readonly [id: string, deployment: Deployment];

/** The life of a cluster that the release creates. */
export interface Plan {
  /** The level at which the initial members hold the cluster. */
  readonly foundedAt?: number;
  readonly restarts: readonly Restart[];
}

/** Returns the steps that restart these members in turn. */
export const restartEach = (ids: readonly string[], deployment: Deployment): Restart[] =>
  ids.map((id) => [id, deployment]);

/** Pause between the operations of a worker. It bounds the amount of data that each step verifies. */
const THINK_MS = 200;

/** The options that all kinds of members take. */
interface CommonOptions {
  readonly name: string;
  readonly id: string;
  readonly dir: string;
  readonly members: Readonly<Record<string, string>>;
  readonly secret: string;
  readonly timeoutMs: number;
  readonly log: (level: string, message: string) => void;
}

interface Member {
  on(name: 'closed', listener: (event: { readonly error: Error | null }) => void): unknown;
  close(): Promise<void>;
}

interface Scenario<M> {
  /** The members. The default is n1 to n3. */
  readonly ids?: readonly string[];
  /** Creates the members' directories in `folder`. By default, each gets an empty log. */
  prepare?(folder: string): Promise<void>;
  start(deployment: Deployment, options: CommonOptions): Promise<M>;
  /** The highest format level of each version, and a member's active one. The quorum store has none. */
  readonly formatLevel?: Readonly<Record<Version, number>> & { of(member: M): number };
  /** The operations that run in a loop on each member while it is up. */
  workers(member: M): readonly Operation[];
}

/** Resolves with `false` if the operation does not count as progress. */
type Operation = () => Promise<unknown>;

interface Worker {
  readonly owner: string;
  isStopping: boolean;
  completed: number;
  ended: Promise<void>;
}

/** Only `openLog` takes a segment size, and preallocating the default one would take most of the time. */
export async function createLog(createdBy: Version, dir: string): Promise<void> {
  await (await apis[createdBy].openLog(dir, { segmentBytes: SEGMENT_BYTES })).close();
}

export class RollingUpgrade<M extends Member> {
  /** The running members. */
  readonly members = new Map<string, M>();
  readonly addresses: Readonly<Record<string, string>>;
  readonly folder = newScratch('released-upgrade-');
  private readonly plan: Plan;
  private readonly scenario: Scenario<M>;
  private readonly workers = new Set<Worker>();
  /** The latest deployment of each member, also of one that is down. */
  private readonly deployments = new Map<string, Deployment>();
  /** Logged errors, members that stopped by themselves, and failed operations. */
  private readonly problems: unknown[] = [];

  /** Starts a cluster of the release. It is stopped when the test ends. */
  static async start<M extends Member>(plan: Plan, scenario: Scenario<M>): Promise<RollingUpgrade<M>> {
    const { ids = THREE } = scenario;
    const cluster = new RollingUpgrade(plan, scenario, await freeAddresses(ids));
    onTestFinished(async () => {
      for (const worker of cluster.workers) worker.isStopping = true;
      await Promise.all([...cluster.members.keys()].map((id) => cluster.stopMember(id)));
      await rm(cluster.folder, { recursive: true, force: true });
    });
    if (scenario.prepare) await scenario.prepare(cluster.folder);
    else await Promise.all(ids.map((id) => createLog('released', join(cluster.folder, id))));
    await Promise.all(ids.map((id) => cluster.startMember(id, { version: 'released', heldAt: plan.foundedAt })));
    return cluster;
  }

  private constructor(plan: Plan, scenario: Scenario<M>, addresses: Readonly<Record<string, string>>) {
    this.plan = plan;
    this.scenario = scenario;
    this.addresses = addresses;
  }

  /**
   * Runs all steps. Every worker must make progress both while a member is down, when a quorum needs all others, and
   * after its restart.
   *
   * @param afterStep - Called with the member that has restarted.
   * @param whileDown - Called before it restarts.
   */
  async run(afterStep: (restarted: M) => Promise<void>, whileDown?: () => Promise<void>): Promise<void> {
    await this.expectFormatLevel();
    await this.awaitProgress();
    for (const [id, deployment] of this.plan.restarts) {
      await this.stopMember(id);
      await this.awaitProgress();
      await whileDown?.();
      await this.startMember(id, deployment);
      await this.expectFormatLevel();
      await afterStep(this.members.get(id)!);
      await this.awaitProgress();
    }
  }

  /** Repeats an operation until its owner, a member or a client, is stopped. */
  addWorker(owner: string, operation: Operation): void {
    const worker: Worker = { owner, isStopping: false, completed: 0, ended: Promise.resolve() };
    const loop = async (): Promise<void> => {
      while (!worker.isStopping) {
        if ((await operation()) !== false) worker.completed++;
        await setTimeout(THINK_MS);
      }
    };
    // Stopping a member interrupts its calls.
    worker.ended = loop().catch((error: unknown) => void (worker.isStopping || this.problems.push(error)));
    this.workers.add(worker);
  }

  /** Lets all operations finish, and starts no more. */
  async stopLoad(): Promise<void> {
    await this.stopWorkers([...this.workers]);
    this.expectNoProblems();
  }

  /** Waits for a condition, and fails as soon as there is a problem. */
  async until(condition: () => boolean | Promise<boolean>): Promise<void> {
    await until(async () => this.problems.length > 0 || (await condition()));
    this.expectNoProblems();
  }

  /** Waits until all running members have reached the expected format level, and fails if one has a higher level. */
  async expectFormatLevel(): Promise<void> {
    const { formatLevel } = this.scenario;
    if (formatLevel === undefined) return;

    const expected = Math.min(
      ...this.deployments.values().map(({ version, heldAt }) => heldAt ?? formatLevel[version]),
    );
    for (const [id, member] of this.members) {
      await this.until(() => formatLevel.of(member) >= expected);
      expect(formatLevel.of(member), id).toBe(expected);
    }
  }

  private expectNoProblems(): void {
    expect(this.problems).toEqual([]);
  }

  private async awaitProgress(): Promise<void> {
    // The first operation may have started before the step.
    const goals = [...this.workers].map((worker) => ({ worker, goal: worker.completed + 2 }));
    await this.until(() => goals.every(({ worker, goal }) => worker.completed >= goal));
  }

  private async startMember(id: string, deployment: Deployment): Promise<void> {
    const { version } = deployment;
    this.deployments.set(id, deployment);

    const member = await this.scenario.start(deployment, {
      name: 'upgrade',
      id,
      dir: join(this.folder, id),
      members: this.addresses,
      secret: 'a secret that only the members of this test know',
      timeoutMs: NO_TIMEOUT_MS,
      log: (level, message) => void (level === 'error' && this.problems.push(`${version} ${id}: ${message}`)),
    });
    member.on('closed', ({ error }) => error !== null && this.problems.push(error));
    this.members.set(id, member);
    for (const operation of this.scenario.workers(member)) this.addWorker(id, operation);
  }

  private async stopMember(id: string): Promise<void> {
    const member = this.members.get(id)!;
    this.members.delete(id);
    await Promise.all([this.stopWorkers([...this.workers].filter(({ owner }) => owner === id)), member.close()]);
  }

  private async stopWorkers(workers: readonly Worker[]): Promise<void> {
    for (const worker of workers) {
      worker.isStopping = true;
      this.workers.delete(worker);
    }
    await Promise.all(workers.map(({ ended }) => ended));
  }
}

/** Records the outcome of each write of a unique item, and checks the stored items against them. */
export class Writes {
  private readonly acknowledged = new Set<string>();
  private readonly refused = new Set<string>();
  private count = 0;

  /** Returns an operation that writes the next item. It passes on the error of a write that fails. */
  operation(write: (item: string) => Promise<unknown>): Operation {
    return async () => {
      const item = `item/${++this.count}`;
      try {
        await write(item);
        this.acknowledged.add(item);
      } catch (error) {
        // The two versions have different error classes.
        if ((error as Error).name === 'NotApplied') this.refused.add(item);
        throw error;
      }
    };
  }

  /** Checks that a read has every item that was acknowledged before it, no refused item, and no item twice. */
  async expectStored(reader: string, read: () => Promise<readonly string[]>): Promise<void> {
    const acknowledged = [...this.acknowledged];
    const items = await read();
    const stored = new Set(items);
    expect(
      {
        lost: acknowledged.filter((item) => !stored.has(item)),
        refused: items.filter((item) => this.refused.has(item)),
        repeated: items.length - stored.size,
      },
      reader,
    ).toEqual({ lost: [], refused: [], repeated: 0 });
  }
}
