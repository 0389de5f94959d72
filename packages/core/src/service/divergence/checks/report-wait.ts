/**
 * Decides when a state check has failed to find a majority. The member is then `undecided`; see `quarantine.ts`.
 *
 * Guarantee: a member that has applied different reports of two voters stops answering within the report timeout and one
 * read barrier, unless a majority agrees by then. If all voters report, it stops with the last report, before all later
 * results. A voter that is slow or down changes nothing while the other reports are equal, or form a majority.
 */
import type { Part } from '../../member/part.ts';
import type { Replica } from '../../member/replica.ts';
import { differ, tally } from '../majority.ts';
import type { StateCheck } from './state-check.ts';

export type ReportWaitContext = Pick<Replica, 'clock' | 'node' | 'quarantine' | 'registry' | 'sync'>;

/** It starts once the member has caught up, because a later check may have settled one in its replay. */
export class ReportWait implements Part {
  private readonly context: ReportWaitContext;
  private readonly checks: Pick<StateCheck, 'reportTimeoutMs'>;
  /** The start of the wait. A new check does not restart it, because frequent checks would postpone the decision forever. */
  private sinceMs: number | null = null;

  constructor(context: ReportWaitContext, checks: Pick<StateCheck, 'reportTimeoutMs'>) {
    this.context = context;
    this.checks = checks;
  }

  isPending(): boolean {
    return this.sinceMs !== null;
  }

  /** Starts or ends the wait. Call it whenever the quarantine has acted on a report. */
  review(): void {
    const { clock, node, quarantine, registry } = this.context;
    if (!this.isPending() && !quarantine.isExcluded && !differ(registry().checksums)) return;

    const { reports, majority, isComplete } = tally(registry(), node);
    if (majority.length > 0 || !quarantine.needsMajority) {
      this.sinceMs = null;
    } else if (this.isPending() || quarantine.isExcluded || differ(reports)) {
      this.sinceMs ??= clock.now();
      if (isComplete && quarantine.isChecked) this.decide();
    }
  }

  async tick(): Promise<void> {
    const { clock, quarantine, sync } = this.context;
    // A membership change can give the same reports a majority.
    if (quarantine.stage === 'undecided') quarantine.onReport();
    this.review();

    const { sinceMs } = this;
    if (sinceMs === null || clock.now() < sinceMs + this.checks.reportTimeoutMs) return;

    // If this member is the slow one, the missing reports are already in the log.
    await sync();
    this.review();
    if (this.sinceMs === sinceMs) this.decide();
  }

  private decide(): void {
    this.sinceMs = null;
    this.context.quarantine.markUndecided();
  }
}
