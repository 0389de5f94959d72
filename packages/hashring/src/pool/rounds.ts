/**
 * Judges a node by its calls. A failure starts a *round*, a short period that counts once. One event, such as a lost
 * connection, therefore makes one bad round however many calls it fails, and the verdict does not depend on the rate
 * of calls. Successes between two rounds count for the second, so occasional failures do not add up.
 */
import { copyString } from '@dsys/hash';
import type { Key } from '../ring/dialect.ts';
import type { PoolClock } from './options.ts';

interface RoundSettings {
  readonly clock: PoolClock;
  readonly failover: boolean;
  readonly unhealthyThreshold: number;
}

export class Rounds {
  private readonly settings: RoundSettings;
  private readonly onUnhealthy: (hasManyKeys: boolean) => void;
  /** Number of consecutive bad rounds. The next good round clears it, and so does a change of the node's state. */
  private badRounds = 0;
  /** The keys that failed in those rounds, up to `unhealthyThreshold` of them. */
  private readonly badKeys = new Set<string>();
  /** The keys that have failed in the running round. */
  private readonly failedKeys = new Set<string>();
  private successes = 0;
  private cancelTimer: (() => void) | undefined;

  /**
   * @param onUnhealthy - Called after `unhealthyThreshold` consecutive bad rounds, and after each further one. Its
   * argument is whether at least as many different keys failed.
   */
  constructor(settings: RoundSettings, onUnhealthy: (hasManyKeys: boolean) => void) {
    this.settings = settings;
    this.onUnhealthy = onUnhealthy;
  }

  recordSuccess(): void {
    this.successes++;
  }

  /** Starts a round of `roundMs`, unless one is running. */
  recordFailure(key: Key, roundMs: number): void {
    if (this.failedKeys.size === 0) {
      if (this.badRounds === 0) this.successes = 0;
      this.cancelTimer = this.settings.clock.wakeAfter(roundMs, () => this.endRound());
    }
    this.failedKeys.add(copyString(String(key)));
  }

  clear(): void {
    this.cancelTimer?.();
    this.badRounds = 0;
    this.badKeys.clear();
    this.failedKeys.clear();
  }

  private endRound(): void {
    const { failover, unhealthyThreshold } = this.settings;
    // With failover, a third of failures is too much. Without it, ejection would also fail the calls that still succeed.
    const isBad = this.successes <= (failover ? 2 * this.failedKeys.size : 0);
    if (!isBad) {
      this.clear();
      return;
    }

    for (const key of this.failedKeys) if (this.badKeys.size < unhealthyThreshold) this.badKeys.add(key);
    this.failedKeys.clear();
    this.successes = 0;
    this.badRounds++;
    if (this.badRounds >= unhealthyThreshold) this.onUnhealthy(this.badKeys.size === unhealthyThreshold);
  }
}
