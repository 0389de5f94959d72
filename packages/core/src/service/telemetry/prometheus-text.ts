/**
 * Writes metrics in Prometheus's text format: https://prometheus.io/docs/instrumenting/exposition_formats.
 *
 * Names are translated as the OpenTelemetry Collector translates them, so that one set of alert rules fits both routes:
 * https://pkg.go.dev/github.com/open-telemetry/opentelemetry-collector-contrib/pkg/translator/prometheus.
 */
import type { Attributes, InstrumentOptions } from '../../driver/telemetry/metrics.ts';

/** One line of a metric. */
export interface Sample {
  /** `_bucket`, `_sum` or `_count` in a histogram. */
  readonly suffix?: string;
  readonly labels: Attributes;
  readonly value: number;
}

/** A metric with its OpenTelemetry name and unit. */
export interface MetricFamily extends InstrumentOptions {
  readonly name: string;
  readonly type: 'counter' | 'gauge' | 'histogram';
  samples(): readonly Sample[];
}

const UNIT_SUFFIXES: Readonly<Record<string, string>> = { s: '_seconds', By: '_bytes' };

const prometheusName = ({ name, type, unit = '' }: MetricFamily): string =>
  name.replaceAll('.', '_') + (UNIT_SUFFIXES[unit] ?? '') + (type === 'counter' ? '_total' : '');

export function prometheusText(family: MetricFamily, metric: string = prometheusName(family)): string {
  const { type, description = '', samples } = family;
  const lines = samples().map(({ suffix = '', labels, value }) => `${metric}${suffix}${labelText(labels)} ${value}\n`);
  return `# HELP ${metric} ${description}\n# TYPE ${metric} ${type}\n${lines.join('')}`;
}

/** It omits `dsys.node` and `dsys.protocol`, because a page describes one member and the scraper labels its targets. */
export function labelText(labels: Attributes): string {
  const pairs = Object.entries(labels)
    .filter(([name]) => !name.startsWith('dsys.'))
    .map(([name, value]) => `${name}="${value.replace(/["\\]/g, '\\$&').replaceAll('\n', '\\n')}"`);
  return pairs.length === 0 ? '' : `{${pairs.join(',')}}`;
}
