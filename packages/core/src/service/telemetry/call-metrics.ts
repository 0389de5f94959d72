import type { Clock } from '../../driver/time/clock.ts';
import type { Labelled, MetricSet } from './metric-set.ts';

/** The latency and the errors of calls, by name. */
export class CallMetrics {
  readonly clock: Clock;
  private readonly durations: Labelled<{ record(ms: number): void }>;
  private readonly errors: Labelled<{ value: number }>;
  /** Under overload, one error repeats, and looking up its series would double the cost of a refusal. */
  private lastError: { readonly name: string; readonly code: string; readonly series: { value: number } } | null = null;

  /** Defines `<prefix>.duration` and `<prefix>.errors`. `label` is the noun for one call, such as `command`. */
  constructor(metrics: MetricSet, clock: Clock, prefix: string, label: string) {
    this.clock = clock;
    this.durations = metrics.durations({
      name: `${prefix}.duration`,
      description: `Latency by ${label}, including retries and failed calls.`,
      labels: [label],
    });

    this.errors = metrics.counter({
      name: `${prefix}.errors`,
      unit: '{error}',
      description: `Failed calls, by ${label} and error code.`,
      labels: [label, 'code'],
    });
  }

  /** Runs a call and records it. `codeOf` returns the error code of a result that stands for a failure. */
  async measure<T>(name: string, call: () => Promise<T>, codeOf?: (result: T) => string | undefined): Promise<T> {
    const since = this.clock.now();
    let code: string | undefined;
    try {
      const result = await call();
      code = codeOf?.(result);
      return result;
    } catch (error) {
      code = codeOfError(error);
      throw error;
    } finally {
      this.record(name, since, code);
    }
  }

  /** Records a call that started at the time `since`. It has failed if it has a `code`. */
  record(name: string, since: number, code?: string): void {
    this.durations(name).record(this.clock.now() - since);
    if (code !== undefined) this.countError(name, code);
  }

  /** Counts a failure without a latency. Refusals would make an overloaded member look fast. */
  countError(name: string, code: string): void {
    if (this.lastError?.name !== name || this.lastError.code !== code) {
      this.lastError = { name, code, series: this.errors(name, code) };
    }
    this.lastError.series.value++;
  }
}

export const codeOfError = (error: unknown): string =>
  String((error as { readonly code?: unknown } | null)?.code ?? 'other');
