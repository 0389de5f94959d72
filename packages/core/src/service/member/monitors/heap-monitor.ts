/** Warns before the state outgrows the heap. Members have the same state, so they would all run out of memory together. */

import { heapLimitBytes, liveHeapBytes } from '../../../driver/configuration/heap.ts';
import type { HealthIssue } from '../../../driver/telemetry/health.ts';
import { type Clock, isSystemClock } from '../../../driver/time/clock.ts';
import type { Settings } from '../../options.ts';
import type { Part } from '../part.ts';

/** A migration holds three states, and may use 80 % of the heap, so the warning must come before a third of that. */
const WARNING_SHARE = 0.25;

const mebibytes = (bytes: number): number => Math.round(bytes / 2 ** 20);

export class HeapMonitor implements Part {
  readonly intervalMs = 1_000;
  private readonly settings: Settings;
  /** The limit when it was last read, or null if the heap is not monitored. */
  private limitBytes: number | null;
  private hasLogged = false;

  constructor(settings: Settings, clock: Clock) {
    this.settings = settings;
    // A simulation must not depend on the process that runs it.
    this.limitBytes = isSystemClock(clock) ? heapLimitBytes() : null;
    // Start measuring before the state is restored.
    if (this.isEnabled) liveHeapBytes();
  }

  get isEnabled(): boolean {
    return this.limitBytes !== null;
  }

  warnings(): HealthIssue[] {
    if (this.limitBytes === null) return [];
    const liveBytes = liveHeapBytes();
    if (liveBytes < WARNING_SHARE * this.limitBytes) return [];

    // Bun may have raised the limit. Reading it there is too slow for every tick.
    this.limitBytes = heapLimitBytes()!;
    if (liveBytes < WARNING_SHARE * this.limitBytes) return [];

    const detail = `This process uses ${mebibytes(liveBytes)} MiB of its ${mebibytes(this.limitBytes)} MiB heap. Installing a snapshot needs room for a second copy of the state, and a migration also for a third. Raise --max-old-space-size on every member, or delete data.`;
    return [{ code: 'heap-low', detail }];
  }

  isPending(): boolean {
    return true;
  }

  /** Logs the warning when it appears. */
  tick(): void {
    const [warning] = this.warnings();
    if (warning !== undefined && !this.hasLogged) this.settings.log('warn', warning.detail, { node: this.settings.id });
    this.hasLogged = warning !== undefined;
  }
}
