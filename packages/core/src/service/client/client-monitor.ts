/** The health, metrics and credentials of a remote client. The clients of all services share it. */

import { CredentialMonitor } from '../../clients/credential-monitor.ts';
import type { HealthIssue, ServiceHealth } from '../../driver/telemetry/health.ts';
import type { Log } from '../../driver/telemetry/hooks.ts';
import { observeWarnings } from '../telemetry/member-telemetry.ts';
import { STATE_UNIT } from '../telemetry/meter-slot.ts';
import { MetricSet } from '../telemetry/metric-set.ts';
import { ClusterReplacement, pinClusterOf } from './cluster-replacement.ts';

export interface ClientMonitorOptions {
  readonly log?: Log | undefined;
  /** The monitor closes it. */
  readonly metrics?: MetricSet | undefined;
  /** The monitor starts and closes it. */
  readonly credentials?: CredentialMonitor | undefined;
  readonly pinCluster?: boolean | undefined;
  /** Returns further reasons why the client is not ready. */
  reasons?(): readonly HealthIssue[];
  /** For a client that tracks its own connections, in place of calls of `reached` and `failed`. `health` polls it. */
  connectionProblem?(): string | null;
  /** Returns further warnings. */
  warnings?(): readonly HealthIssue[];
  /** Makes a request that calls `reached` if it succeeds. A client that is not ready may get no calls that would. */
  probe?(): Promise<unknown>;
}

export class ClientMonitor {
  readonly metrics: MetricSet;
  readonly replacement: ClusterReplacement;
  /** The methods for the client's public object. */
  readonly methods: { health(): ServiceHealth; metricsText(): string; setCredentials(given: unknown): void } = {
    health: () => this.health(),
    metricsText: () => this.metrics.text(),
    setCredentials: (given) => this.credentials.replace(given),
  };
  private readonly options: ClientMonitorOptions;
  private readonly credentials: CredentialMonitor;
  private outage: HealthIssue | null = null;
  private isProbing = false;
  private isClosed = false;

  constructor(options: ClientMonitorOptions) {
    this.options = options;
    this.metrics = options.metrics ?? new MetricSet();
    this.credentials = options.credentials ?? new CredentialMonitor();
    this.replacement = new ClusterReplacement(pinClusterOf(options.pinCluster), options.log);
  }

  /** Defines the gauges, and starts to log certificate warnings. */
  start(): void {
    this.credentials.start(this.metrics);
    const ready = { name: 'dsys.client.ready', unit: STATE_UNIT, description: '1 while this client is ready.' };
    this.metrics.observe('gauge', ready, (put) => put(Number(this.health().ready)));
    observeWarnings(this.metrics, () => this.health());
  }

  /** Records that a member has served a request. */
  reached(): void {
    this.replacement.refusal = null;
    if (this.outage === null) return;
    this.outage = null;
    this.options.log?.('info', 'the cluster is reachable again', {});
  }

  /** Records that every member has failed a request. */
  failed(causes: string): void {
    if (this.isClosed) return;
    if (this.outage === null) this.options.log?.('info', 'the cluster is unreachable', { causes });
    const detail = `The cluster does not serve this client (${causes}). Check the members, their addresses and the credentials.`;
    this.outage = { code: 'unreachable', detail };
  }

  close(): void {
    this.isClosed = true;
    this.credentials.close();
    this.metrics.close();
  }

  private health(): ServiceHealth {
    if (this.isClosed) {
      return {
        live: false,
        ready: false,
        reasons: [{ code: 'closed', detail: 'The client is closed.' }],
        warnings: [],
      };
    }

    const problem = this.options.connectionProblem?.();
    if (problem === null) {
      this.reached();
    } else if (problem !== undefined) {
      this.failed(problem);
    }

    const reasons = [...this.replacement.reasons(), ...(this.options.reasons?.() ?? [])];
    if (this.outage !== null) reasons.push(this.outage);
    if (this.outage !== null || this.replacement.refusal !== null) void this.probe();
    const warnings = [...this.replacement.warnings(), ...(this.options.warnings?.() ?? [])];
    return this.credentials.addTo({ live: true, ready: reasons.length === 0, reasons, warnings });
  }

  private async probe(): Promise<void> {
    if (this.isProbing) return;
    this.isProbing = true;
    await this.options.probe?.().catch(() => undefined);
    this.isProbing = false;
  }
}
