/**
 * The phases of a recorded run, in Jepsen's order:
 *
 *     initial read → clients under faults → healing → recovery → writers stop → settling → final reads
 *
 * Each client may use another node, so recovery and the final read must succeed through every client.
 */
import { abortable } from '@dsys/codec';
import { ChaosError } from '../errors.ts';
import type { Findings, Workload, WorkloadClient } from '../workloads/types.ts';
import type { Recorder } from './recorder.ts';
import type { Run } from './run.ts';
import { sleep } from './waiting.ts';

const RETRY_MS = 100;
const MIN_RECOVERY_STEPS = 50;

/** A barrier. A client that has recovered waits for the others, so that it cannot starve them of a lock. */
interface Round {
  readonly isLast: boolean;
  readonly done: Promise<void>;
  arrive(): Promise<void>;
}

export class Phases {
  private readonly run: Run;
  private readonly recorder: Recorder;
  private readonly workload: Workload;
  private readonly clients: readonly WorkloadClient[];
  /** The clients that did not recover. The run cannot be `ok`, so their final reads are not retried. */
  private readonly failed = new Set<number>();
  private round: Round | undefined;
  private checked: { readonly length: number; readonly findings: Findings } | undefined;

  constructor(run: Run, recorder: Recorder, workload: Workload, clients: readonly WorkloadClient[]) {
    this.run = run;
    this.recorder = recorder;
    this.workload = workload;
    this.clients = clients;
  }

  /** Checks the history so far. */
  findings(): Findings {
    const { history } = this.recorder;
    if (this.checked?.length !== history.length) {
      this.checked = { length: history.length, findings: this.workload.check(history) };
    }
    return this.checked.findings;
  }

  /** Reads the state through any client, and throws unless it is empty. */
  async readInitialState(): Promise<void> {
    const { run, clients } = this;
    const deadline = performance.now() + run.waitTimeoutMs;
    for (let turn = 0; !(await this.workload.observe(clients[turn % clients.length]!)); turn++) {
      if (performance.now() > deadline) {
        throw new ChaosError('timeout', `The initial state could not be read within ${run.waitTimeoutMs} ms.`);
      }
      await sleep(RETRY_MS, run.signal);
    }

    const [leftover] = this.findings().anomalies;
    if (leftover !== undefined) {
      throw new ChaosError(
        'not-empty',
        `The system already holds data; use a new cluster or other keys. ${leftover.explanation[0]}`,
      );
    }

    this.recorder.hasReadInitialState = true;
  }

  /** Runs the clients during `schedule`, ends the faults, and stops each client once it has recovered. */
  async runClients(schedule: () => unknown, intervalMs: number): Promise<void> {
    const { run } = this;
    let healing: Promise<void> | undefined;

    const injectAndHeal = async (): Promise<void> => {
      await run.attempt(schedule);
      healing = run.attempt(() => run.cluster.recover());
      await healing;
      await this.awaitRecovery({ isLast: true });
    };

    const runClient = async (client: WorkloadClient, id: number): Promise<void> => {
      const step = async (): Promise<void> => {
        await this.workload.step(client);
        await client.sleep(client.below(Math.round(2 * intervalMs) + 1));
      };
      for (let round: Round | undefined; !round?.isLast;) {
        while (this.round === undefined) await (healing ?? step());
        round = this.round;
        if (!this.failed.has(id)) await this.recover(id, step);
        await round.arrive();
      }
    };

    await abortable(Promise.all([injectAndHeal(), ...this.clients.map(runClient)]), run.signal);
  }

  /** Waits until every client has completed each kind of operation, or has timed out. Returns whether all have. */
  async awaitRecovery({ isLast }: { isLast: boolean }): Promise<boolean> {
    while (this.round !== undefined) await this.round.done;
    let remaining = this.clients.length;
    const { promise: done, resolve: finish } = Promise.withResolvers<void>();

    const arrive = (): Promise<void> => {
      remaining--;
      if (remaining === 0) {
        this.round = undefined;
        finish();
      }
      return done;
    };

    this.round = { isLast, done, arrive };
    await abortable(done, this.run.signal);
    return this.failed.size === 0;
  }

  /** Repeats the final reads while they lack acknowledged writes, until none has appeared for `settleMs`. */
  async readFinalState(settleMs: number): Promise<void> {
    let fewest = Number.POSITIVE_INFINITY;
    let deadline = 0;
    for (let pauseMs = RETRY_MS; ; pauseMs = Math.min(2 * pauseMs, settleMs / 4)) {
      const startedAt = performance.now();
      await this.readThroughEveryClient();
      const { missingWrites = 0 } = this.findings();
      if (missingWrites < fewest) deadline = startedAt + settleMs;
      fewest = Math.min(fewest, missingWrites);
      if (missingWrites === 0 || startedAt >= deadline) return;
      await sleep(pauseMs, this.run.signal);
    }
  }

  /** Steps until the client has completed each kind of operation. */
  private async recover(id: number, step: () => Promise<void>): Promise<void> {
    const { run, workload } = this;
    const { history } = this.recorder;
    const deadline = performance.now() + run.waitTimeoutMs;
    const missing = new Set(workload.kinds);
    while (workload.overwrites && !(await workload.observe(this.clients[id]!)) && performance.now() < deadline) {
      await sleep(RETRY_MS, run.signal);
    }

    let lastError: string | undefined;
    for (let steps = 1; ; steps++) {
      const from = history.length;
      await step();
      const events = history.slice(from).filter(({ process }) => process === id);
      if (events.length === 0) return; // The workload has no operation left.

      const succeeded = events.filter(({ type }) => type === 'ok');
      for (const event of succeeded) missing.delete(workload.kindOf?.(event) ?? event.f);
      if (succeeded.length > 0 && missing.size === 0) return;

      lastError = events.at(-1)!.error ?? lastError;

      // On a slow machine, a client whose calls succeed may not have drawn each kind yet.
      const canContinue = succeeded.length > 0 && steps < MIN_RECOVERY_STEPS;
      if (performance.now() >= deadline && !canContinue) break;
    }

    this.failed.add(id);
    run.problems.push(
      `Client ${id} did not recover: no ${[...missing].join(' or ') || 'operation'} succeeded within ` +
        `${run.waitTimeoutMs} ms after the faults ended${lastError ? ` (last error: ${lastError})` : ''}.`,
    );
  }

  private async readThroughEveryClient(): Promise<void> {
    const { waitTimeoutMs, signal, problems } = this.run;
    const deadline = performance.now() + waitTimeoutMs;
    const remaining = new Set(this.clients.keys());
    for (let isLastTry = false; !isLastTry; await sleep(RETRY_MS, signal)) {
      isLastTry = performance.now() > deadline;
      for (const id of remaining) {
        if ((await this.workload.observe(this.clients[id]!)) || this.failed.has(id)) remaining.delete(id);
      }
      if (remaining.size === 0) return;
    }

    for (const id of remaining) {
      this.failed.add(id);
      problems.push(`The final state could not be read through client ${id} within ${waitTimeoutMs} ms.`);
    }
  }
}
