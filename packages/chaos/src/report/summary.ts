/** The contents of a report, and their form as plain text. */
import type { ClusterEvent } from '../cluster-types.ts';
import { printable } from '../errors.ts';
import type { FaultImpact } from '../run-types.ts';

const MAX_LINES = 24;

/** One completed call. */
export interface Sample {
  readonly time: number;
  readonly latencyMs: number;
  readonly outcome: 'ok' | 'fail' | 'info';
  readonly error?: string | undefined;
  readonly isAnomalous?: boolean;
}

export interface Section {
  readonly heading: string;
  readonly lines: readonly string[];
}

export interface Report {
  readonly title: string;
  readonly verdict: 'ok' | 'illegal' | 'aborted' | 'unknown';
  readonly headline: string;
  readonly sections: readonly Section[];
  readonly series: readonly { readonly name: string; readonly samples: readonly Sample[] }[];
  readonly events: readonly ClusterEvent[];
  readonly faults: readonly FaultImpact[];
  readonly startedAt: number;
  readonly endedAt: number;
}

/** Returns the sections that have content, each cut to a readable length, followed by the most frequent errors. */
export function sectionsOf({ sections, series }: Report): Section[] {
  const counts = new Map<string, number>();
  for (const { samples } of series) {
    for (const { error } of samples) if (error !== undefined) counts.set(error, (counts.get(error) ?? 0) + 1);
  }

  const frequent = [...counts].sort((a, b) => b[1] - a[1]).slice(0, 3);
  const errors = { heading: 'Most frequent errors', lines: frequent.map(([error, count]) => `${count} × ${error}`) };
  return [...sections, errors]
    .filter(({ lines }) => lines.length > 0)
    .map(({ heading, lines }) => {
      const rest = lines.length > MAX_LINES ? [`… and ${lines.length - MAX_LINES} more`] : [];
      return { heading, lines: [...lines.slice(0, MAX_LINES), ...rest] };
    });
}

export function summaryOf(report: Report): string {
  const sections = sectionsOf(report).flatMap(({ heading, lines }) => [heading, ...lines.map((line) => `  ${line}`)]);
  return printable([`${report.verdict}: ${report.headline}`, ...sections].join('\n'));
}

/** Returns the median and the 99th percentile of the latencies, by nearest rank. */
export function percentiles(samples: readonly Sample[]): { p50Ms: number; p99Ms: number } {
  const sorted = Float64Array.from(samples, ({ latencyMs }) => latencyMs).sort();
  const at = (share: number): number => Number((sorted[Math.ceil(share * sorted.length) - 1] ?? 0).toFixed(1));
  return { p50Ms: at(0.5), p99Ms: at(0.99) };
}
