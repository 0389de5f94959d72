/**
 * Delays a new cluster's first call for one bounded round of level negotiation, so that it already runs at the newest
 * format level. All calls pass through the leader, so only the leader delays them, and it keeps their order.
 *
 * Usually the initial members reach that level during their start (`format-floor.ts`), and nothing waits. The round is
 * for a cluster in which one of them was late, or has restarted.
 *
 * Guarantee: the first call runs below the leader's `maxFormatLevel` only if a member runs an older release, or has not
 * allowed the level by the end of the round, because it is down or sets that option.
 *
 * A cluster that has run a call never waits for its members. Only a sole member, which has no peers to wait for, also raises
 * an existing cluster's level before its next call.
 */
import type { NodeId } from '@dsys/transport';
import type { Clock } from '../../driver/time/clock.js';
import { MIN_FORMAT_LEVEL } from '../../replicated/format-level.js';
import type { ServiceMachine } from '../../replicated/service-machine.js';
import { pause } from '../deadline.js';
import type { Settings } from '../options.js';
import type { LevelNegotiation } from './level-negotiation.js';
import type { LogAccess } from './log-access.js';

/** The parts of a member that the delay uses. */
export interface FirstCallContext extends Pick<LogAccess, 'registry' | 'sync'> {
  readonly id: NodeId;
  readonly leader: NodeId | null;
  readonly clock: Clock;
  readonly signal: AbortSignal;
  readonly settings: Pick<Settings, 'maxFormatLevel'>;
  readonly machine: Pick<ServiceMachine, 'formatLevel' | 'mayHaveCalls'>;
  readonly levels: Pick<LevelNegotiation, 'attempt'>;
}

/** Time for which the call waits for a member that is down. */
export const FIRST_CALL_MS = 2_000;
/** Limit of the wait if members are still joining, which can be slow on a busy machine. */
export const MAX_FIRST_CALL_MS = 5_000;
const RETRY_MS = 10;

export class FirstCall {
  /** Whether this member has finished its start. Like the others, it does not allow a raise before that. */
  hasStarted = false;
  private readonly context: FirstCallContext;
  private readonly waiting: (() => void)[] = [];
  private isRoundOver = false;

  constructor(context: FirstCallContext) {
    this.context = context;
  }

  /** Whether the cluster has run no call, and its first one would have to wait for a raise. */
  get isPending(): boolean {
    return this.isBelowMax && !this.context.machine.mayHaveCalls;
  }

  /** Whether a call must `wait` before it is proposed. */
  get mustWait(): boolean {
    return this.waiting.length > 0 || (!this.isRoundOver && this.isNegotiating);
  }

  /** Calls `propose` when the round ends, or this member no longer leads. */
  wait(propose: () => void): void {
    this.waiting.push(propose);
    if (this.waiting.length === 1) void this.runRound();
  }

  private get isBelowMax(): boolean {
    const { machine, settings } = this.context;
    return machine.formatLevel < settings.maxFormatLevel;
  }

  private get isNegotiating(): boolean {
    const { id, leader, machine, registry, signal } = this.context;
    if (!this.isBelowMax || leader !== id || signal.aborted) return false;
    return !machine.mayHaveCalls || registry().members.length === 1;
  }

  private async runRound(): Promise<void> {
    const { clock, signal } = this.context;
    const startMs = clock.now();
    let endMs = startMs + FIRST_CALL_MS;

    // A new leader may not have applied the cluster's calls yet.
    await this.context.sync();
    while (this.isNegotiating) {
      const outlook = await this.attempt();
      if (outlook === 'joining') endMs = Math.min(clock.now() + FIRST_CALL_MS, startMs + MAX_FIRST_CALL_MS);
      this.isRoundOver = outlook === 'older-release' || clock.now() >= endMs;
      if (this.isRoundOver) break;
      if (this.isNegotiating) await pause(clock, RETRY_MS, signal);
    }

    const waiting = this.waiting.splice(0);
    if (!signal.aborted) for (const propose of waiting) propose();
  }

  private async attempt(): ReturnType<LevelNegotiation['attempt']> {
    const { levels, machine } = this.context;
    // Only members of an older release serve calls below the floor.
    if (machine.formatLevel < MIN_FORMAT_LEVEL) return 'older-release';
    return this.hasStarted ? levels.attempt() : 'joining';
  }
}
