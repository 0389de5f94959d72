/**
 * Keeps failover from prolonging an overload. Servers often finish a call after its timeout, so retries and the keys of
 * ejected nodes can keep their queues full long after the cause has gone (a retry storm).
 *
 * A node is *slow* if its latest calls have all timed out. When many nodes are slow, failover is *throttled*: a node that
 * has been slow takes another node's key only if it has no more pending calls than it has just answered in one *period*,
 * which is half of the timeout. By Little's law, failover then adds to no such queue that takes longer than a period. A
 * longer queue gets only its own node's keys, so it drains whenever it would without failover.
 *
 * The other nodes are exempt from that test, because a healthy server fails it if each call takes longer than a period.
 *
 * Calls that bypass the queue, such as cache hits, hide it from that test. A node is *congested* if it answers some calls
 * while others time out. When many nodes are congested, calls that time out are not retried. Failover itself continues,
 * because a URL that hangs on every node looks the same.
 */
import { copyString } from '@dsys/hash';
import type { Key } from '../ring/dialect.ts';
import type { PoolClock } from './options.ts';
import type { NodeState } from './types.ts';

/** Number of timeouts that make a node slow, if they are consecutive, or congested, within two periods. */
const SLOW_TIMEOUTS = 3;
/** Number of periods after which a timeout, an overload or a refused call no longer counts. */
const EXPIRY_PERIODS = 5;
/** Servers that always need more than a period never seem to have room, so refused calls count only for this long. */
const MAX_THROTTLED_PERIODS = 300;

/** How one node keeps up with its calls. */
export class Load {
  /** Number of calls that await their response. Held streams are in no queue, so they do not count. */
  pending = 0;
  /** A success clears this, and so do `EXPIRY_PERIODS` without a timeout. */
  private consecutiveTimeouts = 0;
  private periodsSinceTimeout = EXPIRY_PERIODS;
  /** The key of the latest timeout, while that is recent. */
  private lastKey: string | undefined;
  /** True from becoming slow until the node has no recent timeout, and failover is not throttled. */
  private hasBeenSlow = false;
  private current = { successes: 0, timeouts: 0 };
  private previous = { successes: 0, timeouts: 0 };

  get hasRecentTimeout(): boolean {
    return this.periodsSinceTimeout < EXPIRY_PERIODS;
  }

  get isCongested(): boolean {
    const { current, previous } = this;
    return current.timeouts + previous.timeouts >= SLOW_TIMEOUTS && current.successes + previous.successes > 0;
  }

  get isSlow(): boolean {
    return this.consecutiveTimeouts >= SLOW_TIMEOUTS;
  }

  get hasRoom(): boolean {
    if (!this.hasBeenSlow) return true;
    return !this.isSlow && this.pending <= Math.max(this.current.successes, this.previous.successes);
  }

  recordSuccess(): void {
    this.current.successes++;
    this.consecutiveTimeouts = 0;
  }

  /** Repeated timeouts of one key count once, because a key that hangs says nothing about the node's queue. */
  recordTimeout(key: Key): void {
    const text = String(key);
    if (text === this.lastKey) return;

    this.lastKey = copyString(text);
    this.current.timeouts++;
    this.consecutiveTimeouts++;
    this.periodsSinceTimeout = 0;
    this.hasBeenSlow ||= this.isSlow;
  }

  clearSuccesses(): void {
    this.current.successes = 0;
    this.previous.successes = 0;
  }

  endPeriod(isThrottled: boolean): void {
    this.previous = this.current;
    this.current = { successes: 0, timeouts: 0 };
    this.periodsSinceTimeout++;
    if (this.hasRecentTimeout) return;

    this.consecutiveTimeouts = 0;
    this.lastKey = undefined;
    if (!isThrottled) this.hasBeenSlow = false;
  }
}

interface LoadedNode {
  readonly state: NodeState;
  readonly load: Load;
}

interface ThrottleSettings {
  readonly clock: PoolClock;
  readonly timeoutMs: number;
}

/** Decides when failover is throttled. Its timer runs only after a timeout, so a healthy pool does not pay for it. */
export class FailoverThrottle {
  /**
   * Whether failover is throttled. That ends after `EXPIRY_PERIODS` with neither an overload nor a refused call, and at
   * the latest `MAX_THROTTLED_PERIODS` after the overload.
   */
  isActive = false;
  private readonly settings: ThrottleSettings;
  private readonly nodes: () => readonly LoadedNode[];
  private periodsSinceOverload = 0;
  private periodsSinceCongestion = EXPIRY_PERIODS;
  private quietPeriods = 0;
  private cancelTimer: (() => void) | undefined;

  constructor(settings: ThrottleSettings, nodes: () => readonly LoadedNode[]) {
    this.settings = settings;
    this.nodes = nodes;
  }

  /** Whether a call that has timed out may be retried. It may again after `EXPIRY_PERIODS` without congestion. */
  get retriesTimeouts(): boolean {
    return this.periodsSinceCongestion >= EXPIRY_PERIODS;
  }

  recordTimeout(load: Load, key: Key): void {
    if (this.cancelTimer === undefined) {
      // The successes so far belong to no period.
      for (const node of this.nodes()) node.load.clearSuccesses();
      this.startPeriod();
    }

    load.recordTimeout(key);
    if (this.isWidespread(({ isCongested }) => isCongested)) this.periodsSinceCongestion = 0;
    if (this.isWidespread(({ isSlow }) => isSlow)) {
      this.isActive = true;
      this.periodsSinceOverload = 0;
      this.quietPeriods = 0;
    }
  }

  /** A call that finds no room shows that the overload would return without the throttle. */
  recordRefusal(): void {
    this.quietPeriods = 0;
  }

  close(): void {
    this.cancelTimer?.();
  }

  /** Returns whether enough nodes are affected to suggest an overload. Other ejected nodes are down, and left out. */
  private isWidespread(isAffected: (load: Load) => boolean): boolean {
    const nodes = this.nodes();
    const running = nodes.filter(({ state, load }) => state !== 'ejected' || isAffected(load));
    const affected = running.filter(({ load }) => isAffected(load)).length;

    // One such node is an ordinary fault, unless the running nodes carry at least twice their own load.
    if (2 * running.length <= nodes.length) return affected > 0;
    return affected >= 2 && 2 * affected >= running.length;
  }

  private startPeriod(): void {
    this.cancelTimer = this.settings.clock.wakeAfter(Math.ceil(this.settings.timeoutMs / 2), () => this.endPeriod());
  }

  private endPeriod(): void {
    this.quietPeriods++;
    this.periodsSinceCongestion++;
    this.periodsSinceOverload++;
    if (this.quietPeriods >= EXPIRY_PERIODS || this.periodsSinceOverload >= MAX_THROTTLED_PERIODS) {
      this.isActive = false;
    }

    const nodes = this.nodes();
    for (const { load } of nodes) load.endPeriod(this.isActive);

    this.cancelTimer = undefined;
    if (this.isActive || !this.retriesTimeouts || nodes.some(({ load }) => load.hasRecentTimeout)) this.startPeriod();
  }
}
