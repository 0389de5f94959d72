/** A member's part in a migration attempt: it reports its dry run, and as the leader it enforces the deadline. */
import type { CommandRunner } from '../../replicated/command-runner.ts';
import { messageOf } from '../../replicated/errors.ts';
import type { Registry } from '../../replicated/registry.ts';
import type { DryRunReport } from '../../replicated/releases/attempt-format.ts';
import { missingReports } from '../../replicated/releases/attempts.ts';
import { MAX_ERROR_LENGTH } from '../../replicated/releases/format.ts';
import type { Replica } from '../member/replica.ts';
import type { AttemptLog } from './attempt-log.ts';
import { heapGuardFor } from './heap-guard.ts';

export type DryRunContext = Pick<Replica, 'clock' | 'id' | 'leader' | 'settings'>;

/** After its own dry run, the leader waits this long for the other reports, plus twice the duration of that run. */
const REPORT_TIMEOUT_MS = 3_000;
/** The wait doubles after each timeout, so that a slow member succeeds eventually. */
const MAX_DOUBLINGS = 4;

/** Returns the message of an error in a form that fits in the log. */
export const loggableError = (thrown: unknown): string => messageOf(thrown).slice(0, MAX_ERROR_LENGTH).toWellFormed();

export class DryRuns {
  private readonly context: DryRunContext;
  private readonly runner: CommandRunner;
  private readonly log: AttemptLog;
  private current: { readonly attempt: number; deadlineMs: number; report: DryRunReport | null } | null = null;
  /** The number of attempts that this member has ended for a missing report, by target state version. */
  private readonly timeouts = new Map<number, number>();

  constructor(context: DryRunContext, runner: CommandRunner, log: AttemptLog) {
    this.context = context;
    this.runner = runner;
    this.log = log;
  }

  /** Takes the next step of the current attempt, if there is one. */
  async tick(): Promise<void> {
    const { id, leader, clock, settings } = this.context;
    const { handlers, migrator, state } = this.runner;
    const registry = this.log.registry();
    const { attempt } = registry.migrations;
    if (attempt === null) migrator.discard();
    if (attempt === null || attempt.vote !== null) return;

    const { number, target } = attempt;
    const timeouts = this.timeouts.get(target.stateVersion) ?? 0;
    const deadlineAfter = (runMs: number): number =>
      clock.now() + (REPORT_TIMEOUT_MS + 2 * runMs) * 2 ** Math.min(timeouts, MAX_DOUBLINGS);
    if (this.current?.attempt !== number) {
      this.current = { attempt: number, deadlineMs: deadlineAfter(0), report: null };
    }

    const { current } = this;
    const missing = missingReports(registry);
    if (missing.includes(id) && (handlers.shard?.isDrained(state) ?? true)) {
      if (current.report === null) {
        const startMs = clock.now();
        current.report = await this.run(registry);
        current.deadlineMs = deadlineAfter(clock.now() - startMs);
      }
      await this.log.append({ type: 'reportDryRun', attempt: number, ...current.report });
    } else if (leader === id && clock.now() >= current.deadlineMs) {
      this.timeouts.set(target.stateVersion, timeouts + 1);
      const fields = { node: id, waitingFor: missing.join(', ') };
      settings.log('warn', 'postponing the migration, because a member has not reported its dry run', fields);
      await this.log.append({ type: 'expireAttempt', attempt: number });
    }
  }

  private async run(registry: Registry): Promise<DryRunReport> {
    const { id, clock } = this.context;
    const dryRun = (): Promise<string> => this.runner.migrator.dryRun(registry, heapGuardFor(clock));
    try {
      const checksum = await dryRun();
      // A single member can compare its result only with its own.
      if (registry.releases!.deployments.length === 1 && checksum !== (await dryRun())) {
        return { id, checksum: null, error: 'migrate is not deterministic: two runs gave different results' };
      }
      return { id, checksum, error: '' };
    } catch (thrown) {
      return { id, checksum: null, error: loggableError(thrown) };
    }
  }
}
