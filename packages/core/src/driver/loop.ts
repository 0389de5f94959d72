/**
 * The driver's event loop. Frames, proposals and completions from the disk and the state machine queue up between
 * turns. A turn steps all of them, and only then starts the disk and the state machine:
 *
 *     inbox, in order ──► all proposals as one input ──► other requests ──► timeout, if due ──► pump
 *
 * The inputs of one poll phase thus share one flush (group commit) without waiting for a timer. Proposals that exceed
 * one storage append are split into several inputs.
 *
 * `docs/decisions/0012-the-driver.md` has the reasons for this, and for the driver's other choices.
 */
import { assert } from '@dsys/codec';
import type { Executor } from '../executor/executor.ts';
import { RECORD_OVERHEAD_BYTES } from '../executor/persist-queue.ts';
import type { Command, Input } from '../protocol/input.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import { LastInputs, type TimedInput } from './lifecycle/failure.ts';
import { bindContext } from './requests/async-context.ts';
import type { BatchSizer } from './state-machine/batch-sizer.ts';
import type { Clock } from './time/clock.ts';
import { Wake } from './time/deadline-timer.ts';
import { SuspendDetector } from './time/suspend-detector.ts';

/** Completed work: the input that the core will receive, and the call that notifies the executor. */
export interface Completion<V extends ProtocolTypes> {
  readonly completes: Input<V> | null;
  readonly notify: (executor: Executor<V>, now: number) => void;
}

/**
 * Creates a completion. `notify` is an argument rather than an inline property, because name-preserving
 * bundlers would define its name on every flush, which measured 1% of a busy node's time.
 */
export const completion = <V extends ProtocolTypes>(
  completes: Completion<V>['completes'],
  notify: Completion<V>['notify'],
): Completion<V> => ({ completes, notify });

/** The clock, the limits and the callbacks of a loop. */
export interface LoopOptions<V extends ProtocolTypes> {
  readonly clock: Clock;
  readonly sizer: BatchSizer;
  readonly lastInputs: number;
  /**
   * Maximum bytes per `propose` input, counted like a flush. A core may persist them all at once, which must fit in one
   * append.
   */
  readonly proposalBytes: number;
  /** Whether the caller of this ref has aborted. */
  readonly isWithdrawn: (ref: number) => boolean;
  /** Called before the inbox is stepped, when its frames stop counting as queued. */
  readonly onTaken: () => void;
  readonly beforeTurn: () => void;
  readonly afterTurn: (executor: Executor<V>) => void;
  readonly onThrow: (error: unknown) => void;
}

/** Maximum rounds per turn. A synchronous state machine gets further batches until the turn's time slice ends. */
const ROUNDS = 8;

/** Schedules turns, and steps the queued inputs in each. */
export class Loop<V extends ProtocolTypes> {
  private readonly options: LoopOptions<V>;
  private readonly wake: Wake;
  private readonly last: LastInputs<V>;
  private executor: Executor<V> | null = null;
  /** For a core that relies on elapsed time: the suspend detector, and the input to step after a suspend. */
  private suspend: { readonly clocks: SuspendDetector; readonly input: Input<V> } | null = null;
  private inbox: (Input<V> | Completion<V>)[] = [];
  private commands: Command[] = [];
  private requests: { readonly ref: number; readonly input: Input<V> }[] = [];
  private cancelTurn: (() => void) | null = null;
  private isInTurn = false;
  private isStopped = false;
  private lastNow = 0;
  /** A turn serves many callers, so it runs in the async context in which the node was started. */
  private readonly runTurn = bindContext(() => this.turn());

  constructor(options: LoopOptions<V>) {
    this.options = options;
    this.wake = new Wake(options.clock, () => this.schedule());
    this.last = new LastInputs(options.lastInputs);
  }

  /** Monotonic time in whole milliseconds. */
  now(): number {
    const now = Math.floor(this.options.clock.now());
    if (now > this.lastNow) this.lastNow = now;
    return this.lastNow;
  }

  /** Whether the process has just resumed from a pause, such as a long garbage collection. */
  wasPaused(): boolean {
    return this.wake.wasPaused();
  }

  /**
   * Schedules the first turn, in which the disk and the state machine start. `resumeInput`, unless null, is stepped
   * after each system suspend.
   */
  begin(executor: Executor<V>, resumeInput: Input<V> | null): void {
    if (resumeInput !== null) this.suspend = { clocks: new SuspendDetector(this.options.clock), input: resumeInput };
    this.executor = executor;
    this.schedule();
  }

  /** Queues an input or completion for the next turn, or for the current turn if one is running. */
  post(item: Input<V> | Completion<V>): void {
    if (this.isStopped) return;
    this.inbox.push(item);
    this.schedule();
  }

  propose(command: Command): void {
    this.commands.push(command);
    this.schedule();
  }

  ask(ref: number, input: Input<V>): void {
    this.requests.push({ ref, input });
    this.schedule();
  }

  /** Cancels the next turn and the timer, and discards queued inputs. */
  stop(): void {
    this.isStopped = true;
    this.cancelTurn?.();
    this.cancelTurn = null;
    this.wake.stop();
    this.inbox = [];
    this.commands = [];
    this.requests = [];
  }

  /** The last inputs, oldest first. */
  inputs(): TimedInput<V>[] {
    return this.last.list();
  }

  private schedule(): void {
    if (this.cancelTurn !== null || this.isInTurn || this.isStopped || this.executor === null) return;
    this.cancelTurn = this.options.clock.nextTurn(this.runTurn);
  }

  private turn(): void {
    this.cancelTurn = null;
    const { executor } = this;
    assert(executor !== null && !this.isInTurn, 'turns must not overlap');
    this.isInTurn = true;

    try {
      this.options.beforeTurn();
      const needsAnotherTurn = this.rounds(executor);
      if (this.isStopped) return;
      this.options.afterTurn(executor);
      this.isInTurn = false;
      if (needsAnotherTurn || this.hasWork) this.schedule();
      this.wake.arm(executor.deadline(), this.now());
    } catch (error) {
      this.options.onThrow(error);
    } finally {
      this.isInTurn = false;
    }
  }

  private get hasWork(): boolean {
    return this.inbox.length + this.commands.length + this.requests.length > 0;
  }

  /** Steps and pumps until the inbox is empty, in a few rounds at most. Returns whether another turn is wanted. */
  private rounds(executor: Executor<V>): boolean {
    const { sizer } = this.options;
    sizer.startTurn();

    let needsAnotherTurn = false;
    for (let round = 0; round < ROUNDS; round++) {
      this.stepInbox(executor);
      this.stepProposals(executor);
      this.stepRequests(executor);
      if (this.isStopped) return false;
      needsAnotherTurn ||= this.stepTimeout(executor);
      if (this.isStopped) return false;
      executor.pump(sizer.maxEntries);
      if (this.inbox.length === 0) break;
    }
    return needsAnotherTurn || sizer.maxEntries === 0;
  }

  /** Steps `timeout` if it is due. Returns true if a poll phase must run first. */
  private stepTimeout(executor: Executor<V>): boolean {
    const now = this.now();
    const verdict = this.wake.verdict(executor.deadline(), now);
    if (verdict !== 'timeout') return verdict === 'turn';
    this.last.note({ type: 'timeout' }, now);
    executor.timeout(now);
    return false;
  }

  private stepInbox(executor: Executor<V>): void {
    const { inbox } = this;
    if (inbox.length === 0) return;

    this.stepIfSuspended(executor);
    this.inbox = [];
    this.options.onTaken();

    for (const item of inbox) {
      if (this.isStopped) return;
      if (!('notify' in item)) {
        this.step(executor, item);
        continue;
      }
      const now = this.now();
      if (item.completes !== null) this.last.note(item.completes, now);
      item.notify(executor, now);
    }
  }

  private stepProposals(executor: Executor<V>): void {
    if (this.commands.length === 0 || this.isStopped) return;
    const commands = this.commands.filter(({ ref }) => !this.options.isWithdrawn(ref));
    this.commands = [];
    for (let from = 0; from < commands.length && !this.isStopped;) {
      const to = endOfGroup(commands, from, this.options.proposalBytes);
      this.step(executor, { type: 'propose', commands: commands.slice(from, to) });
      from = to;
    }
  }

  private stepRequests(executor: Executor<V>): void {
    const { requests } = this;
    if (requests.length === 0) return;
    this.stepIfSuspended(executor);
    this.requests = [];
    for (const { ref, input } of requests) {
      if (this.isStopped) return;
      if (!this.options.isWithdrawn(ref)) this.step(executor, input);
    }
  }

  /**
   * Compares the clocks after the queued inputs arrived and before they are stepped. If the clocks agree, a lease was
   * valid at that instant, which is then the linearization point of a read.
   */
  private stepIfSuspended(executor: Executor<V>): void {
    if (this.suspend?.clocks.hasHappened()) this.step(executor, this.suspend.input);
  }

  private step(executor: Executor<V>, input: Input<V>): void {
    const now = this.now();
    this.last.note(input, now);
    executor.step(input, now);
  }
}

/** The end of the group that begins at `from`: as many commands as fit into `maxBytes`, and at least one. */
function endOfGroup(commands: readonly Command[], from: number, maxBytes: number): number {
  let bytes = 0;
  for (let at = from; at < commands.length; at++) {
    bytes += RECORD_OVERHEAD_BYTES + commands[at]!.bytes.length;
    if (bytes > maxBytes && at > from) return at;
  }
  return commands.length;
}
