/**
 * One node's client and health.
 *
 *     opening ─► up ◄─► resetting          any state ─► draining
 *        │       ▲▼        │
 *        └───► ejected ◄───┘
 *
 * Every client is closed once: `open` either stores it, and `drain` closes it, or has timed out and closes it on
 * arrival. Each change of state starts a new epoch, and results from an earlier epoch do not affect the node's health.
 */
import { idOf, type RingNode } from '../node.js';
import { Attempts, type Ending } from './attempts.js';
import { PoolError } from './errors.js';
import type { RunSettings, Settings } from './options.js';
import type { CallContext, NodeState, NodeStatus, PoolEvents } from './types.js';

export type Emit<N extends RingNode> = <E extends keyof PoolEvents>(event: E, payload: PoolEvents<N>[E]) => void;

/** The next step of a call. After `retry` it must avoid this node. After `reroute` it has only waited. */
export type Verdict = 'resolve' | 'reject' | 'retry' | 'reroute';
export type OnVerdict = (verdict: Verdict, result: unknown) => void;

const MAX_BACKOFF_DOUBLINGS = 4;

export class Endpoint<N extends RingNode, C> {
  node: N;
  state: NodeState = 'opening';
  lastError: unknown;
  private readonly name: string;
  private readonly settings: Settings<N, C>;
  private readonly emit: Emit<N>;
  private readonly calls: Attempts;
  /** Calls that wait for `open` or `reset`. */
  private readonly waiting: Attempts;
  /** The running `probe` or `reset`. */
  private readonly checks: Attempts;
  private opened: { readonly client: C } | undefined;
  private opening: Promise<unknown> | undefined;
  private epoch = 0;
  private streaks = { failedCalls: 0, failedProbes: 0, goodProbes: 0, backoffs: 0 };
  private readonly totals = { calls: 0, failures: 0 };
  private needsReset = false;
  private isTrialDue = false;
  private cancelTimer: (() => void) | undefined;
  private onIdle: (() => void) | undefined;

  constructor(node: N, settings: Settings<N, C>, emit: Emit<N>) {
    this.node = node;
    this.name = `node ${JSON.stringify(idOf(node))}`;
    this.settings = settings;
    this.emit = emit;
    this.calls = new Attempts(settings.clock);
    this.waiting = new Attempts(settings.clock);
    this.checks = new Attempts(settings.clock);
    void this.prepare();
  }

  get inFlight(): number {
    return this.calls.size;
  }

  get acceptsCalls(): boolean {
    return this.state !== 'ejected' || this.isTrialDue;
  }

  status(): NodeStatus {
    const { state, inFlight } = this;
    return { id: idOf(this.node), state, inFlight, ...this.totals, lastError: this.lastError?.toString() };
  }

  /** Makes one attempt of a call, or waits until the node is ready for it. */
  send(call: (client: C, context: CallContext<N>) => unknown, options: RunSettings, done: OnVerdict): void {
    if (this.state === 'opening' || this.state === 'resetting') {
      this.wait(options, done);
      return;
    }
    const { epoch } = this;
    const { responses } = this.calls;
    this.isTrialDue = false;
    this.totals.calls++;
    const attempt = this.calls.startShared(this.name, this.node, options, (ending, result) => {
      if (this.calls.size === 0) this.onIdle?.();
      // A server that answered other calls meanwhile is working off a burst. Its probes decide whether it is too slow.
      const isBusy = ending === 'timeout' && this.settings.probe && this.calls.responses !== responses;
      if (ending === 'returned' || ending === 'aborted') {
        this.recordResponse(epoch, ending);
        done(ending === 'returned' ? 'resolve' : 'reject', result);
      } else if (isBusy) {
        this.totals.failures++;
        done(options.idempotent ? 'retry' : 'reject', result);
      } else done(...this.classify(epoch, ending, result, options.idempotent));
    });
    attempt.run(call, this.opened!.client);
  }

  /** Holds back calls until a `reset` that starts after this moment has succeeded. */
  requireReset(): void {
    this.needsReset = true;
    if (this.state !== 'up') return;
    this.enter('resetting');
    void this.prepare();
  }

  /** Closes the client when its calls have ended, or at the deadline. */
  async drain(): Promise<void> {
    const { clock, drainTimeoutMs } = this.settings;
    this.enter('draining');
    await this.opening?.catch(() => undefined);
    if (this.calls.size > 0) {
      const message = `a call to ${this.name} exceeded drainTimeoutMs (${drainTimeoutMs})`;
      const cancel = clock.wakeAfter(drainTimeoutMs, () =>
        this.calls.endAll('timeout', new PoolError('timeout', message)),
      );
      await new Promise<void>((resolve) => {
        this.onIdle = resolve;
      });
      cancel();
    }
    this.calls.endAll('aborted'); // Only the shared timer is left.
    if (this.opened) await this.close(this.opened.client);
  }

  private wait(options: RunSettings, done: OnVerdict): void {
    this.waiting.start(this.name, this.node, options, (ending, result) => {
      if (ending !== 'timeout') done(ending === 'aborted' ? 'reject' : 'reroute', result);
      else
        done('retry', new PoolError('node-down', `${this.name} is still ${this.state} after ${options.timeoutMs} ms`));
    });
  }

  /** Records a call's error or timeout, and decides whether the call may be retried. */
  private classify(epoch: number, ending: Ending, error: unknown, isIdempotent: boolean): [Verdict, unknown] {
    const { isFailure, isUnsent } = this.settings;
    try {
      const hasFailed = ending === 'timeout' || isFailure(error);
      const mayRetry = hasFailed && (isIdempotent || (ending === 'threw' && isUnsent?.(error)));
      if (hasFailed) this.recordFailure(epoch, error);
      else this.recordResponse(epoch, ending);
      return [mayRetry ? 'retry' : 'reject', error];
    } catch (predicateError) {
      this.recordResponse(epoch, 'aborted');
      return ['reject', predicateError];
    }
  }

  private recordFailure(epoch: number, error: unknown): void {
    this.totals.failures++;
    if (epoch !== this.epoch) return;
    this.lastError = error;
    this.streaks.failedCalls++;
    if (this.state === 'ejected' || this.streaks.failedCalls >= this.settings.unhealthyThreshold) this.eject(error);
  }

  /** An application's error also shows that the server responds. An aborted call shows nothing. */
  private recordResponse(epoch: number, ending: Ending): void {
    if (epoch !== this.epoch) return;
    const wasTrial = this.state === 'ejected';
    if (ending === 'aborted') this.isTrialDue = wasTrial;
    else if (wasTrial) this.admit();
    else this.streaks.failedCalls = 0;
  }

  private enter(state: NodeState): void {
    this.state = state;
    this.epoch++;
    this.streaks = { failedCalls: 0, failedProbes: 0, goodProbes: 0, backoffs: 0 };
    this.cancelTimer?.();
    this.checks.endAll('aborted');
    // Waiting calls run the user's code, which must not see a list change that is half applied.
    queueMicrotask(() => this.waiting.endAll('returned'));
  }

  private admit(): void {
    if (this.state === 'ejected') this.emit('readmit', { node: this.node });
    this.enter('up');
    if (this.settings.probe) this.scheduleCheck();
  }

  private eject(error: unknown): void {
    this.lastError = error;
    this.needsReset = true;
    if (this.state !== 'ejected') {
      this.enter('ejected');
      this.emit('eject', { node: this.node, error });
    }
    this.scheduleCheck();
  }

  private scheduleCheck(): void {
    const { clock, probe, reset, probeIntervalMs } = this.settings;
    const doublings = probe ? 0 : Math.min(this.streaks.backoffs, MAX_BACKOFF_DOUBLINGS);
    this.streaks.backoffs++;
    this.cancelTimer = clock.wakeAfter(probeIntervalMs * 2 ** doublings, () => {
      if (this.opened && probe) void this.probe();
      // A reset replaces the trial call, which could otherwise read a stale value.
      else if (!this.opened || reset) void this.prepare();
      else this.isTrialDue = true;
    });
  }

  private async probe(): Promise<void> {
    const { epoch, streaks, settings } = this;
    try {
      if ((await this.check('probe')) === false) throw new Error(`the probe of ${this.name} returned false`);
      streaks.goodProbes++;
      streaks.failedProbes = 0;
    } catch (error) {
      if (epoch === this.epoch) this.lastError = error;
      streaks.failedProbes++;
      streaks.goodProbes = 0;
    }
    if (epoch !== this.epoch) return;
    if (streaks.failedProbes >= settings.unhealthyThreshold) this.eject(this.lastError);
    else if (this.state === 'ejected' && streaks.goodProbes >= settings.healthyThreshold) await this.prepare();
    else this.scheduleCheck();
  }

  /** Opens and resets the client as far as necessary, and admits the node. */
  private async prepare(): Promise<void> {
    const { epoch, settings } = this;
    try {
      if (!this.opened) {
        this.opening = this.open();
        await this.opening;
        if (this.state === 'ejected' && settings.probe) return this.scheduleCheck();
      }
      while (epoch === this.epoch && settings.reset && this.needsReset) {
        this.needsReset = false;
        await this.check('reset');
      }
      if (epoch === this.epoch) this.admit();
    } catch (error) {
      if (epoch !== this.epoch) return;
      this.emit('error', { during: this.opened ? 'reset' : 'open', node: this.node, error });
      this.eject(error);
    }
  }

  private check(hook: 'probe' | 'reset'): Promise<unknown> {
    const { node, settings } = this;
    return this.checks.run(`the ${hook} of ${this.name}`, node, settings, (context) =>
      settings[hook]!(this.opened!.client, context),
    );
  }

  private open(): Promise<void> {
    const { node, settings } = this;
    return new Attempts(settings.clock).run(`opening ${this.name}`, node, settings, async (context) => {
      const client = await settings.open(node, context);
      if (context.signal.aborted) await this.close(client);
      else this.opened = { client };
    });
  }

  private async close(client: C): Promise<void> {
    const { node, settings } = this;
    await new Attempts(settings.clock)
      .run(`closing ${this.name}`, node, settings, () => settings.close?.(client))
      .catch((error: unknown) => this.emit('error', { during: 'close', node, error }));
  }
}
