/**
 * Limits the concurrent calls of `authorize`, so that a storm of reconnecting clients makes progress. A check that has
 * begun keeps its slot, even if its client has left, and clients beyond the limit are refused and retry.
 *
 * If the checks queue, for example for a database, all of them could finish after their deadline. Each late result
 * therefore lowers the limit, and timely results raise it again. Quick approvals show that there is no queue, so they
 * restore it within a few rounds. On an idle server, it is restored when no result has been late for `MAX_TIMEOUTS`.
 *
 * After an outage, checks that are bound to fail still hold all slots. A few *probes* may therefore exceed a lowered limit.
 */
import type { Machine } from '../piped/machine.ts';

/** Late results never lower the limit below this, so a few slow tokens cannot block the other clients. */
const MIN_LIMIT = 16;
/** Number of timely results that outweigh a late one. */
const TIMELY_PER_LATE = 20;
/** An approval within this share of the timeout adds this many slots. A queue of three times the length is still timely. */
const QUICK_SHARE = 1 / 4;
const SLOTS_PER_QUICK = 2;
/** It is below `MIN_LIMIT`, so probes alone cannot sustain a queue. */
const PROBES_PER_TIMEOUT = 10;
/** A check that never ends loses its slot after this many timeouts. */
const MAX_TIMEOUTS = 4;

export class AuthorizationLimit {
  private readonly machine: Machine;
  private readonly maxChecks: number;
  private readonly timeoutMs: number;
  private readonly running = new Set<{ readonly startedAt: number }>();
  private limit: number;
  private restoreAt = Infinity;
  private probeAt = -Infinity;

  constructor(machine: Machine, maxChecks: number, timeoutMs: number) {
    this.machine = machine;
    this.maxChecks = this.limit = maxChecks;
    this.timeoutMs = timeoutMs;
  }

  /** Starts a check, unless too many are running. */
  run(check: () => Promise<boolean>): Promise<boolean> | 'too-many' {
    const { machine, running, timeoutMs } = this;
    const slot = { startedAt: machine.now() };
    const [oldest] = running;
    if (oldest !== undefined && slot.startedAt - oldest.startedAt >= MAX_TIMEOUTS * timeoutMs) running.delete(oldest);
    if (running.size === 0 && slot.startedAt >= this.restoreAt) this.limit = this.maxChecks;
    if (running.size >= (slot.startedAt >= this.probeAt ? this.maxChecks : this.limit)) return 'too-many';

    this.probeAt = slot.startedAt + timeoutMs / PROBES_PER_TIMEOUT;
    running.add(slot);

    const onEnd = (verdict: unknown): void => {
      this.adapt(machine.now() - slot.startedAt, verdict === true);
      running.delete(slot);
    };

    const result = check();
    result.then(onEnd, onEnd);
    return result;
  }

  private adapt(durationMs: number, isApproved: boolean): void {
    const { machine, timeoutMs } = this;
    let limit = this.limit + 1 / TIMELY_PER_LATE;
    if (durationMs >= timeoutMs) {
      limit = this.limit - 1;
      this.restoreAt = machine.now() + MAX_TIMEOUTS * timeoutMs;
    } else if (isApproved && durationMs < QUICK_SHARE * timeoutMs) {
      // The running checks have not delayed this one. A refusal proves nothing, because it may have skipped the queue.
      limit = Math.max(this.limit, this.running.size) + SLOTS_PER_QUICK;
    }
    this.limit = Math.min(this.maxChecks, Math.max(MIN_LIMIT, limit));
  }
}
