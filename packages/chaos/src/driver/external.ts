/** A server that the cluster did not start. It is controlled through the user's hooks, and never signalled. */
import type { ClusterNode, ExternalNodeOptions } from '../cluster-types.ts';
import { ChaosError, messageOf } from '../errors.ts';
import { requireIntegers } from '../validation.ts';
import { probePort } from './ports.ts';
import { until, withTimeout } from './waiting.ts';

export class ExternalNode {
  /** The server's own port. A container can get another one at each start. */
  port = 0;
  isRunning = false;
  isStarting = false;
  private readonly id: string;
  private readonly options: ExternalNodeOptions<string>;
  private readonly timeoutMs: number;
  private needsStart = false;

  constructor(id: string, options: ExternalNodeOptions<string>, timeoutMs: number) {
    this.id = id;
    this.options = options;
    this.timeoutMs = timeoutMs;
    this.readPort();
  }

  get canRestart(): boolean {
    return this.options.external.start !== undefined;
  }

  async start(node: ClusterNode<string>, signal: AbortSignal): Promise<void> {
    const { ready = () => probePort(this.port) } = this.options;
    this.isStarting = true;
    try {
      await this.restore();
      this.readPort();
      Object.assign(node, { listenPort: this.port });
      this.isRunning = true;
      await until(`the server on port ${this.port}`, () => ready(node), this.timeoutMs, signal);
    } catch (error) {
      signal.throwIfAborted();
      throw new ChaosError('not-ready', `${this.id} did not become ready. ${messageOf(error)}`);
    } finally {
      this.isStarting = false;
    }
  }

  async stop(): Promise<void> {
    if (!this.isRunning) return;
    this.isRunning = false;
    this.needsStart = true;
    await this.callHook('stop');
  }

  /** Starts the server if the cluster has stopped it. */
  async restore(): Promise<void> {
    if (!this.needsStart) return;
    await this.callHook('start');
    this.needsStart = false;
  }

  /** A hook is awaited even if the cluster closes, so that the server is not left stopped. */
  private async callHook(name: 'start' | 'stop'): Promise<void> {
    await withTimeout(() => this.options.external[name]?.(), this.timeoutMs, new AbortController().signal);
  }

  private readPort(): void {
    const { port } = this.options.external;
    const current = typeof port === 'function' ? port() : port;
    requireIntegers({ [`nodes.${this.id}.external.port`]: current }, 1, 65_535);
    this.port = current;
  }
}
