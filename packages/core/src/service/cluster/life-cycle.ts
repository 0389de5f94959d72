/** What every kind of member shares: an abortable start, background tasks, and a shutdown that runs exactly once. */
import type { Clock } from '../../driver/time/clock.ts';
import { NotApplied } from '../../replicated/errors.ts';
import { onAbort, pause } from '../deadline.ts';
import type { CommonSettings } from '../options.ts';
import type { ServiceEvents } from '../types.ts';

/** The reason why a member stops. */
export type CloseEvent = ServiceEvents['closed'];

/** The steps of a member's shutdown. */
export interface Shutdown {
  /** Runs first if the member is closed on request, while its background tasks and pending calls continue. */
  drain?(): Promise<void>;
  /** Closes the node, the storage and the network. The signal has been aborted. */
  release(event: CloseEvent): Promise<void>;
}

export class LifeCycle {
  /** Whether the member has started, and is not shutting down. */
  isReady = false;
  private readonly stopping = new AbortController();
  /** Aborted when the member stops. */
  readonly signal: AbortSignal = this.stopping.signal;
  private readonly settings: CommonSettings;
  private readonly clock: Clock;
  private readonly shutdown: Shutdown;
  private closing: Promise<void> | null = null;

  constructor(settings: CommonSettings, clock: Clock, shutdown: Shutdown) {
    this.settings = settings;
    this.clock = clock;
    this.shutdown = shutdown;
  }

  /** Whether the shutdown has been requested. */
  get isClosing(): boolean {
    return this.closing !== null;
  }

  /** Runs the member's start-up. If that fails, or the `signal` option aborts it, the member shuts down. */
  async start<T>(startUp: () => Promise<T>): Promise<T> {
    const { signal } = this.settings;
    const unsubscribe = signal && onAbort(signal, () => this.stopping.abort(signal.reason));
    try {
      const result = await startUp();
      this.signal.throwIfAborted();
      this.isReady = true;
      return result;
    } catch (error) {
      const cause: unknown = this.signal.aborted ? this.signal.reason : error;
      await this.stop('closed', null);
      throw cause;
    } finally {
      unsubscribe?.();
    }
  }

  /** Runs a task until the member stops. An error stops the member. */
  repeat(task: () => Promise<void>, intervalMs: number): void {
    const loop = async (): Promise<void> => {
      for (;;) {
        await pause(this.clock, intervalMs, this.signal);
        if (this.signal.aborted) return;
        await task();
      }
    };
    loop().catch((error: Error) => this.stop('failed', error));
  }

  /** Shuts down on request. It rejects if a resource fails to close. */
  close(): Promise<void> {
    return this.shutDownOnce({ reason: 'closed', error: null });
  }

  /** Shuts down without draining, as a crash would. */
  abandon(): Promise<void> {
    return this.stop('failed', new NotApplied('closed', 'The node crashed.'));
  }

  /** Shuts down, and never rejects. The first reason counts. */
  stop(reason: CloseEvent['reason'], error: Error | null): Promise<void> {
    return this.shutDownOnce({ reason, error }).catch(() => undefined);
  }

  private shutDownOnce(event: CloseEvent): Promise<void> {
    // Start in a microtask, because closing the node emits `closing`, which calls this method again.
    this.closing ??= Promise.resolve().then(() => this.shutDown(event));
    return this.closing;
  }

  private async shutDown(event: CloseEvent): Promise<void> {
    const { reason, error } = event;
    const wasReady = this.isReady;
    this.isReady = false;

    try {
      // A member that is starting reports its removal by rejecting.
      if (wasReady && reason === 'removed') this.settings.log('warn', error!.message, { node: this.settings.id });
      if (reason === 'closed') await this.shutdown.drain?.();
    } finally {
      this.stopping.abort(error ?? new NotApplied('closed', 'The service has stopped.'));
      await this.shutdown.release(event);
    }
  }
}
