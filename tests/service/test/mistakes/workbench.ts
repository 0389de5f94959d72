/** Runs one row of `ordinary-mistakes.extended.ts` or `unusual-programs.extended.ts` on virtual time, under traffic. */
import { ManualClock } from '@dsys/core/driver';
import type { ServiceHealth } from '@dsys/core/service';
import * as paxos from '@dsys/paxos/service-testing';
import * as pbft from '@dsys/pbft/service-testing';
import * as raft from '@dsys/raft/service-testing';
import { expect, onTestFinished, vi } from 'vitest';
import { IDS, virtualTime } from '../virtual-cluster.ts';

/** The rows are written like JavaScript, because the compiler would catch some of their mistakes. */
// biome-ignore lint/suspicious/noExplicitAny: see above.
export type Untyped = any;

/**
 * - `refused`: a call, a start or an activation fails, and a message names the remedy.
 * - `warned`: the code runs, because it may be intended, and a warning names the remedy.
 * - `repaired`: members diverge or stop, and the printed remedy restores them.
 */
type Outcome = 'works' | 'refused' | 'warned' | 'repaired';

export type Row = readonly [mistake: string, outcome: Outcome, play: (bench: Workbench) => Promise<unknown>];

export const row = (...parts: Row): Row => parts;

interface Cluster {
  member(id: string): { health(): ServiceHealth };
  stateOf?(id: string): unknown;
}

export const add = (state: Untyped, n: number) => (state.count += n);

export const COUNTER = {
  state: { count: 0, items: [] },
  commands: { add },
  queries: { all: (state: Untyped) => state },
};

export const withCommands = (commands: object) => ({ ...COUNTER, commands: { add, ...commands } });

export const PLAN = { permissions: Array.from({ length: 50 }, (_, i) => `permission ${i}`) };

export function refuse(): never {
  throw new RangeError('Address allocation failed: the pool is empty');
}

export const depthOf = (n: number): number => (n === 0 ? 0 : 1 + depthOf(n - 1));

/** Returns the code that a message has in backticks. */
export const codeIn = (message: string): string => message.split('`')[1]!;

/** Evaluates the migration that a message prints. */
export const migrationIn = (message: string, names: Record<string, unknown>): object =>
  new Function(...Object.keys(names), `return { ${codeIn(message)} };`)(...Object.values(names));

const CALL_INTERVAL_MS = 50;

export class Workbench {
  readonly protocol: 'Raft' | 'Multi-Paxos' | 'PBFT';
  readonly ids: readonly string[];
  readonly clock = new ManualClock(1_800_000_000_000);
  readonly logs: string[] = [];
  readonly run = virtualTime(this.clock, this.logs).run;
  readonly options = { clock: this.clock, log: (_: string, ...line: unknown[]) => void this.logs.push(textOf(line)) };
  /** The first reaction of the product that the row has seen. */
  outcome: Outcome = 'works';
  cluster: Untyped;
  private readonly watched: Cluster[] = [];
  private traffic: { isStopped: boolean; acknowledged: number; ended?: Promise<void> } | null = null;

  constructor(protocol: Workbench['protocol']) {
    this.protocol = protocol;
    this.ids = protocol === 'PBFT' ? [...IDS, 'n4'] : IDS;
  }

  /** Starts a service, and returns a client. A second client keeps calling `add(0)`, which changes no row's results. */
  async start(definition: object): Promise<Untyped> {
    const { testCluster } = { Raft: raft, 'Multi-Paxos': paxos, PBFT: pbft }[this.protocol] as Untyped;
    const own = this.protocol === 'PBFT' ? { accept: () => true, checkpointSlots: 2 } : { checkIntervalMs: 200 };
    const cluster = this.adopt(await testCluster({ ...this.options, ...own, ...definition }));
    const other = await cluster.connect();
    await this.keepCalling(() => other.with({ timeoutMs: 1_000 }).call.add(0));
    return cluster.connect();
  }

  /** Makes enough harmless calls through each member that a command has no more trials. */
  async useUpTrials(call: (db: Untyped) => Promise<unknown>): Promise<void> {
    for (const id of this.ids) await Promise.all(Array.from({ length: 10 }, () => call(this.cluster.member(id))));
  }

  /** Replaces the traffic. Calls may fail meanwhile, but must succeed again by the end of the row. */
  async keepCalling(call: () => Promise<unknown>): Promise<void> {
    await this.stopTraffic();
    const traffic: NonNullable<Workbench['traffic']> = { isStopped: false, acknowledged: 0 };
    this.traffic = traffic;
    traffic.ended = (async () => {
      while (!traffic.isStopped) {
        await call().then(
          () => traffic.acknowledged++,
          () => undefined,
        );
        await this.sleep(CALL_INTERVAL_MS);
      }
    })();
  }

  async stopTraffic(): Promise<void> {
    if (this.traffic === null) return;
    this.traffic.isStopped = true;
    await this.traffic.ended;
    this.traffic = null;
  }

  adopt(cluster: Untyped, parts: Cluster[] = [cluster]): Untyped {
    this.cluster = cluster;
    this.watched.push(...parts);
    // A strict cluster repeats its violation here.
    onTestFinished(() => this.run(cluster.close()).catch((error) => expect(error.code).toBe('strict-check-failed')));
    return cluster;
  }

  /** Closes and restarts members one at a time. */
  async deploy(changes: object, ids = this.ids, cluster = this.cluster): Promise<void> {
    for (const id of ids) {
      await runningMembers(cluster, [id])[0]?.close();
      await cluster.restart(id, changes);
    }
  }

  /** Deploys code that the first member refuses to start with, and returns the message. */
  async deployRefused(changes: object, message: RegExp, cluster = this.cluster): Promise<string> {
    const deploying = this.deploy(changes, ['n1'], cluster);
    await this.refused(deploying, message);
    return deploying.then(String, (error) => error.message);
  }

  /** Like `deploy`, but does not wait for an excluded member, whose start ends only after its repair. */
  async deployCorrection(changes: object, cluster = this.cluster): Promise<void> {
    for (const id of this.ids.toReversed()) {
      await runningMembers(cluster, [id])[0]?.close();
      await Promise.race([cluster.restart(id, changes), this.sleep(3_000)]);
    }
  }

  async restartAll(changes: object): Promise<void> {
    await Promise.all(this.ids.map((id) => this.cluster.crash(id)));
    await Promise.all(this.ids.map((id) => this.cluster.restart(id, changes)));
  }

  /** Returns the warnings of a rehearsal, and adds those that it prints to the log. */
  async rehearse(options: Untyped): Promise<readonly string[]> {
    const { rehearseUpgrade } = this.protocol === 'Raft' ? raft : paxos;
    const printing = vi.spyOn(console, 'error').mockImplementation((line) => void this.logs.push(line));
    return (await rehearseUpgrade({ ...options, clock: this.clock }).finally(() => printing.mockRestore())).warnings;
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => this.clock.wakeAfter(ms, resolve));
  }

  async refused(action: Promise<unknown>, message: RegExp): Promise<void> {
    await expect(action).rejects.toThrow(message);
    this.note('refused');
  }

  /** Waits for a line in the log or in a member's health, and returns it. */
  async reported(outcome: Outcome, message: RegExp): Promise<string> {
    for (; ; await this.sleep(100)) {
      const details = this.healths().flatMap(({ reasons, warnings }) => [...reasons, ...warnings]);
      const line = [...this.logs, ...details.map(({ detail }) => detail)].find((each) => message.test(each));
      if (line === undefined) continue;
      this.note(outcome);
      return line;
    }
  }

  async expectHealthy(): Promise<void> {
    const problems = () =>
      this.healths()
        .flatMap(({ reasons, warnings }) => [...reasons, ...warnings])
        .filter(({ code }) => code !== 'state-replaced');
    const acknowledged = this.traffic?.acknowledged ?? 0;
    await this.sleep(600);
    for (let i = 0; i < 40 && problems().length > 0; i++) await this.sleep(500);
    expect(problems()).toEqual([]);

    while (this.traffic?.acknowledged === acknowledged) await this.sleep(100);
    await this.stopTraffic();
    await this.sleep(200);
    for (const cluster of this.watched) {
      expect(runningMembers(cluster, this.ids)).toHaveLength(this.ids.length);
      for (const id of this.ids) expect(cluster.stateOf?.(id)).toEqual(cluster.stateOf?.('n1'));
    }
  }

  private healths(): ServiceHealth[] {
    return this.watched.flatMap((cluster) => runningMembers(cluster, this.ids).map((member) => member.health()));
  }

  private note(outcome: Outcome): void {
    if (this.outcome === 'works') this.outcome = outcome;
  }
}

/** A test cluster throws for a member that is still starting. */
const runningMembers = (cluster: Cluster, ids: readonly string[]): Untyped[] =>
  ids.flatMap((id) => {
    try {
      return [cluster.member(id)];
    } catch {
      return [];
    }
  });

const textOf = ([message, fields]: unknown[]): string => `${message} ${JSON.stringify(fields)}`;
