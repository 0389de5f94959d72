/**
 * Opens and closes the clients of one node. New calls use the latest client. A replaced client is *retired*: it stays
 * open until its calls have ended and their holds are released, or until `abandonCalls`.
 *
 * Every client is closed once: `open` either stores it, and it is retired later, or has timed out and closes it on
 * arrival.
 */
import type { RingNode } from '../node.ts';
import { Attempts, type OnEnd } from './attempts.ts';
import { PoolError } from './errors.ts';
import type { RunSettings, Settings } from './options.ts';
import type { RunContext } from './types.ts';

interface Owner<N> {
  readonly node: N;
  /** The node's name in error messages. */
  readonly name: string;
}

interface OpenClient<C> {
  readonly client: C;
  readonly calls: Attempts;
  inFlight: number;
  onIdle?: () => void;
}

export class Clients<N extends RingNode, C> {
  /** Number of calls that are pending or held, on all clients. */
  inFlight = 0;
  /** Undefined until `open` has succeeded. */
  current: OpenClient<C> | undefined;
  private readonly owner: Owner<N>;
  private readonly settings: Settings<N, C>;
  private readonly onCloseError: (error: unknown) => void;
  private readonly retired = new Map<OpenClient<C>, Promise<unknown>>();
  private opening: Promise<void> | undefined;

  constructor(owner: Owner<N>, settings: Settings<N, C>, onCloseError: (error: unknown) => void) {
    this.owner = owner;
    this.settings = settings;
    this.onCloseError = onCloseError;
  }

  /** Number of calls that the current client has answered, even after their timeout. */
  get responses(): number {
    return this.current!.calls.responses;
  }

  /** Opens a client, which replaces the current one. If that fails, the current one stays. */
  open(): Promise<void> {
    const { owner, settings } = this;
    this.opening = new Attempts(settings.clock).run(`opening ${owner.name}`, owner.node, settings, async (context) => {
      const client = await settings.open(owner.node, context);
      // The hook may return a client that the application created once. Closing it would lose the node for good.
      if (this.current && this.current.client === client) return;
      if (context.signal.aborted) {
        await this.close(client);
      } else {
        this.replaceWith(client);
      }
    });
    return this.opening;
  }

  /** Makes one attempt of a call on the current client. */
  send(call: (client: C, context: RunContext<N>) => unknown, options: RunSettings, onEnd: OnEnd): void {
    const current = this.current!;
    current.inFlight++;
    this.inFlight++;
    current.calls.startShared(this.owner.name, this.owner.node, options, onEnd).run(call, current.client);
  }

  /** Closes every client when its calls have ended. */
  async drain(): Promise<void> {
    await this.opening?.catch(() => undefined);
    this.retireCurrent();
    await Promise.all(this.retired.values());
  }

  /** Ends the calls and holds of every client, at the deadline of a drain. */
  abandonCalls(): void {
    const message = `a call to ${this.owner.name} exceeded drainTimeoutMs (${this.settings.drainTimeoutMs})`;
    // The current client is not retired yet if `drain` is still waiting for an `open`.
    for (const opened of [...this.retired.keys(), this.current]) {
      opened?.calls.endAll('timeout', new PoolError('timeout', message));
    }
  }

  private replaceWith(client: C): void {
    const onRelease = (): void => {
      this.inFlight--;
      opened.inFlight--;
      if (opened.inFlight === 0) opened.onIdle?.();
    };
    const opened: OpenClient<C> = { client, calls: new Attempts(this.settings.clock, onRelease), inFlight: 0 };
    this.retireCurrent();
    this.current = opened;
  }

  private retireCurrent(): void {
    const { current } = this;
    if (current === undefined) return;
    const closed = this.closeWhenIdle(current).then(() => this.retired.delete(current));
    this.retired.set(current, closed);
  }

  private async closeWhenIdle(opened: OpenClient<C>): Promise<void> {
    if (opened.inFlight > 0) {
      await new Promise<void>((resolve) => {
        opened.onIdle = resolve;
      });
    }
    opened.calls.endAll('aborted'); // Only the shared timer is left.
    await this.close(opened.client);
  }

  private async close(client: C): Promise<void> {
    const { owner, settings } = this;
    await new Attempts(settings.clock)
      .run(`closing ${owner.name}`, owner.node, settings, () => settings.close?.(client))
      .catch(this.onCloseError);
  }
}
