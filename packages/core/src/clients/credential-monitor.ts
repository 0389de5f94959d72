/**
 * Renews and monitors the `tls` option. Every member, server and client has one monitor, so they all behave alike.
 * `docs/decisions/0107-credential-renewal.md` has the reasons.
 */
import { CredentialReport, checkCredentials, type PemCredentials } from '@dsys/transport';
import type { HealthIssue, ServiceHealth } from '../driver/telemetry/health.ts';
import type { Log } from '../driver/telemetry/hooks.ts';
import { nodeModule } from './runtime.ts';

export interface CredentialMonitorOptions {
  /** The holder's name in messages, such as `n1` or `this client`. */
  readonly owner: string;
  readonly role: 'member' | 'client' | 'server';
  /** The `tls` option, which may be undefined. */
  readonly tls: unknown;
  /** The fields that `tls` must have. By default, both. */
  readonly required?: readonly ('cert' | 'ca')[];
  /** Further fields of `tls`, which `apply` reads. */
  readonly otherNames?: Readonly<Record<string, true>>;
  /** Whether peers pin the key. They then accept a certificate that is not valid yet. */
  readonly isPinned?: boolean;
  readonly log: Log;
  /** Uses checked credentials, and closes the connections that they refuse. If it throws, it must have changed nothing. */
  apply(credentials: PemCredentials, given: never): void;
}

/** The part of a service's `MetricSet` that the monitor uses. */
interface Gauges {
  observe(
    kind: 'gauge',
    definition: { name: string; unit: string; description: string },
    read: (put: (value: number) => void) => void,
  ): void;
}

interface Timers {
  setTimeout(run: () => void, delayMs: number): { unref(): unknown };
  clearTimeout(timer: unknown): void;
}

/** The error of `setCredentials` where there are no certificates. */
export const withoutTls = (): TypeError =>
  Object.assign(new TypeError('cannot set credentials after a start without the tls option'), {
    code: 'bad-option',
    option: 'tls',
  });

const issuesOf = (code: HealthIssue['code'], details: readonly string[]): HealthIssue[] =>
  details.map((detail) => ({ code, detail: `${detail}.` }));

export class CredentialMonitor {
  /** Null without certificates. It omits `tls`, so that printing a member or client shows no key. */
  private readonly state: (Required<Omit<CredentialMonitorOptions, 'tls'>> & { report: CredentialReport }) | null =
    null;
  private logged: readonly string[] = [];
  /** Null unless the monitor is running. */
  private cancelTimer: (() => void) | null = null;

  constructor(options?: CredentialMonitorOptions) {
    if (options?.tls === undefined) return;
    const { tls, required = ['cert', 'ca'], otherNames = {}, isPinned = false, ...rest } = options;
    this.state = {
      ...rest,
      required,
      otherNames,
      isPinned,
      report: new CredentialReport(checkCredentials(tls, required, otherNames), options.role),
    };
  }

  /** Logs each warning once until `close`, and defines the expiry gauge. Call it again if the metrics come later. */
  start(metrics?: Gauges): void {
    const { state } = this;
    if (state === null) return;
    const description = 'Time until the certificate, its CA or a revocation list expires.';
    metrics?.observe('gauge', { name: 'dsys.certificate.remaining', unit: 's', description }, (put) => {
      const endMs = Math.min(...state.report.validities.map(({ to }) => to));
      if (Number.isFinite(endMs)) put(Math.floor((endMs - Date.now()) / 1_000));
    });
    this.logWarnings();
  }

  /** Implements `setCredentials`. If it throws, nothing has changed. */
  replace(given: unknown): void {
    const { state } = this;
    if (state === null) throw withoutTls();
    const credentials = checkCredentials(given, state.required, state.otherNames);
    const report = state.report.checkRenewal(credentials, Date.now());
    state.apply(credentials, given as never);
    state.report = report;
    state.log('info', `replaced the credentials of ${state.owner}`, {});
    if (this.cancelTimer !== null) this.logWarnings();
  }

  warnings(): HealthIssue[] {
    return issuesOf('certificate', this.state?.report.warnings(this.state.owner, Date.now()) ?? []);
  }

  /**
   * Adds the warnings, and limits readiness to the validity period. It drops the transport's warnings about certificates,
   * because the transport does not learn of a peer's renewal while their connection stays open.
   */
  addTo(health: ServiceHealth): ServiceHealth {
    if (this.state === null) return health;

    const { report, owner, isPinned } = this.state;
    const now = Date.now();
    const reasons = [
      ...issuesOf('certificate-expired', report.expired(owner, now)),
      ...issuesOf('certificate-not-yet-valid', isPinned ? [] : report.notYetValid(owner, now)),
    ];

    return {
      ...health,
      ready: health.ready && reasons.length === 0,
      reasons: [...health.reasons, ...reasons],
      warnings: [...health.warnings.filter(({ code }) => code !== 'certificate'), ...this.warnings()],
    };
  }

  close(): void {
    this.cancelTimer?.();
    this.cancelTimer = null;
  }

  private logWarnings(): void {
    const { report, log } = this.state!;
    // OpenSSL uses the system's time whatever the `clock` option is, and this timer must not keep the process alive.
    const timers = nodeModule<Timers>('node:timers');
    const timer = timers.setTimeout(() => this.logWarnings(), report.checkIntervalMs);
    timer.unref();
    this.cancelTimer?.();
    this.cancelTimer = () => timers.clearTimeout(timer);
    const before = this.logged;
    this.logged = this.warnings().map(({ detail }) => detail);
    for (const detail of this.logged) if (!before.includes(detail)) log('warn', detail, { code: 'certificate' });
  }
}
