/** The methods and options through which members and clients are operated. */
import type { ClientCredentials } from '../clients/credentials.js';
import type { Meter } from '../driver/metrics.js';
import type { Log } from '../driver/observe.js';
import type { ServiceHealth } from './protocol.js';
import type { Logger } from './telemetry/logger.js';

/** A member, server or client whose certificates can be renewed while it runs. */
export interface Renewable {
  /**
   * Replaces the whole `tls` option. It closes the connections that the new `ca` and `crl` would refuse, and no others.
   *
   * @throws RangeError or TypeError if there is no `tls` option, or if the credentials are invalid, expired, or rejected
   * by their own `ca` and `crl`. The old credentials then stay in use.
   * @example
   * ```ts
   * import { readFileSync as read } from 'node:fs';
   *
   * declare const db: import('@dsys/core/service').Renewable;
   * db.setCredentials({ cert: read('n1.crt'), key: read('n1.key'), ca: read('ca.crt') });
   * ```
   */
  setCredentials(credentials: ClientCredentials): void;
}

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
