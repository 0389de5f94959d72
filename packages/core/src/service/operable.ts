/** The methods and options through which members and clients are operated. */
import type { Renewable } from '../clients/credentials.ts';
import type { ServiceHealth } from '../driver/telemetry/health.ts';
import type { Log } from '../driver/telemetry/hooks.ts';
import type { Logger } from '../driver/telemetry/logger.ts';
import type { Meter } from '../driver/telemetry/metrics.ts';

/** The methods with which a remote client is monitored. */
export interface MonitoredClient extends Renewable {
  /** Returns readiness and warnings. A client is not ready while its certificate is not valid, or no member serves it. */
  health(): ServiceHealth;
  /** Returns this client's metrics in Prometheus's text format. */
  metricsText(): string;
}

/** The logging and metrics options of a remote client. */
export interface ClientTelemetryOptions {
  /**
   * Destination of structured log lines: a pino or winston logger, or a callback.
   *
   * @defaultValue warnings and errors go to `console.error`
   */
  readonly log?: Log | Logger | undefined;
  /**
   * An OpenTelemetry meter. It receives the same metrics as `metricsText()` returns.
   *
   * @defaultValue none
   */
  readonly metrics?: Meter | undefined;
}
