import { wrongType } from '@dsys/codec';
import { labelText } from './prometheus-text.ts';

/**
 * Returns the metrics of several members or clients as one page in Prometheus's text format. Concatenating their
 * `metricsText()` would repeat series, and Prometheus would keep only the first of each.
 *
 * @param sources - The members and clients. Each key becomes the label `dsys_cluster` of that source's series.
 * @throws TypeError if there is no source, or one has no `metricsText` method.
 * @example
 * ```ts
 * import { joinMetrics } from '@dsys/raft/service';
 *
 * declare const orders: { metricsText(): string }, locks: { metricsText(): string };
 * console.log(joinMetrics({ orders, locks })); // dsys_service_ready{dsys_cluster="orders"} 1, and so on
 * ```
 */
export function joinMetrics(sources: Readonly<Record<string, { metricsText(): string }>>): string {
  const entries = Array.isArray(sources) ? [] : Object.entries(sources ?? {});
  if (entries.length === 0 || entries.some(([, source]) => typeof source?.metricsText !== 'function')) {
    throw wrongType('sources', 'members or clients by name, such as { orders: db, locks: kv }', sources);
  }

  // The format allows one HELP and one TYPE line per metric, and all of its samples must follow them.
  const families = new Map<string, string[]>();
  for (const [cluster, source] of entries) {
    const label = labelText({ dsys_cluster: cluster }).slice(1, -1);
    for (const [, header, name, samples] of source.metricsText().matchAll(FAMILY)) {
      const lines = families.get(name!) ?? [header!];
      families.set(name!, lines);
      lines.push(
        samples!.replace(SAMPLE, (_, metric, next, rest) => `${metric}{${label}${next === '{' ? ',' : '} '}${rest}`),
      );
    }
  }

  return [...families.values()].flat().join('');
}

/** One metric, as `prometheusText` writes it. */
const FAMILY = /(# HELP (\w+)[^\n]*\n# TYPE [^\n]*\n)((?:\w[^\n]*\n)*)/g;
const SAMPLE = /(\w+)([{ ])([^\n]*)/g;
