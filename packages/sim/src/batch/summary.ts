import { wrongType } from '@dsys/codec';
import { checkHas } from '../checked.ts';
import { describeInvariant } from '../checking/violation.ts';
import type { SeedReport } from './seed-report.ts';

/** The outcome of a batch of seeds. */
export type Outcome =
  /** No invariant was violated, at least one seed was conclusive, and every coverage assertion was hit. */
  | 'held'
  /** An invariant was violated. */
  | 'broken'
  /**
   * No invariant was violated, but no seed was conclusive, a coverage assertion was never hit, a history had neither a
   * judge nor an invariant, or the batch was aborted.
   */
  | 'nothing-proven';

/** Statistics of a batch, as JSON. */
export interface Totals {
  readonly outcome: Outcome;
  readonly seeds: number;
  /** Number of seeds whose runs were conclusive. */
  readonly counted: number;
  /** Number of seeds that recorded a history, but had neither a judge nor an invariant to check it. Absent if 0. */
  readonly unchecked?: number;
  /** Number of seeds that did not run, because the batch was aborted. Absent if 0. */
  readonly skipped?: number;
  readonly violations: readonly { readonly seed: number; readonly invariant: string; readonly detail: string }[];
  /** Number of inconclusive seeds, by reason. */
  readonly discounted: Readonly<Record<string, number>>;
  /** Number of seeds, by profile name. */
  readonly profiles: Readonly<Record<string, number>>;
  readonly acknowledged: number;
  /** Number of operations that clients invoked. */
  readonly asked: number;
  readonly events: number;
  readonly deliveries: number;
  readonly virtualUs: number;
  readonly faults: Readonly<Record<string, number>>;
  readonly sometimes: Readonly<Record<string, number>>;
  /** Coverage assertions (`sometimes`) that no seed hit. */
  readonly never: readonly string[];
}

/** Aggregates seed reports. The totals do not depend on the order of the reports. */
export class Summary {
  private readonly violations: Totals['violations'][number][] = [];
  private readonly discounted = new Map<string, number>();
  private readonly profiles = new Map<string, number>();
  private readonly faults = new Map<string, number>();
  private readonly sometimes = new Map<string, number>();
  private readonly sums = { seeds: 0, counted: 0, acknowledged: 0, asked: 0, events: 0, deliveries: 0, virtualUs: 0 };
  private unchecked = 0;

  /** Adds one seed. */
  add(report: SeedReport): void {
    const { sums } = this;
    sums.seeds++;
    if (report.discounted === null) {
      sums.counted++;
    } else {
      add(this.discounted, report.discounted, 1);
    }

    if (report.isUnchecked === true) this.unchecked++;
    if (report.violation !== null) this.violations.push({ seed: report.seed, ...report.violation });
    for (const sum of ['acknowledged', 'asked', 'events', 'deliveries', 'virtualUs'] as const) sums[sum] += report[sum];
    add(this.profiles, report.profile, 1);
    for (const [kind, count] of Object.entries(report.faults)) add(this.faults, kind, count);
    for (const [what, count] of Object.entries(report.sometimes)) add(this.sometimes, what, count);
  }

  /** Returns the totals so far. */
  totals(): Totals {
    const never = [...this.sometimes].filter(([, count]) => count === 0).map(([what]) => what);
    const { counted } = this.sums;
    const isInconclusive = counted === 0 || never.length > 0 || this.unchecked > 0;
    const outcome = this.violations.length > 0 ? 'broken' : isInconclusive ? 'nothing-proven' : 'held';
    return {
      outcome,
      ...this.sums,
      ...(this.unchecked > 0 && { unchecked: this.unchecked }),
      violations: [...this.violations].sort((a, b) => a.seed - b.seed),
      discounted: inOrder(this.discounted),
      profiles: inOrder(this.profiles),
      faults: inOrder(this.faults),
      sometimes: inOrder(this.sometimes),
      never: never.sort(),
    };
  }
}

/**
 * Formats totals as readable lines.
 *
 * @param durationMs - Elapsed wall-clock time. If given, the output includes events per second.
 */
export function summaryLines(totals: Totals, durationMs?: number): string[] {
  checkHas('totals', totals, 'seeds');
  if (durationMs !== undefined && typeof durationMs !== 'number') throw wrongType('tookMs', 'a number', durationMs);

  const { seeds, counted, acknowledged, asked, events, virtualUs, violations, never } = totals;
  const speed =
    durationMs === undefined || durationMs <= 0 ? '' : `, ${number((events * 1_000) / durationMs)} per second`;
  const rows: [string, string][] = [
    ['seeds', `${number(seeds)} (${list(totals.profiles)}), ${number(counted)} conclusive`],
    ...Object.entries(totals.discounted).map(([why, count]): [string, string] => ['', `${number(count)}: ${why}`]),
    ['operations', `${number(acknowledged)} acknowledged of ${number(asked)}`],
    ['faults', list(totals.faults) || 'none'],
    ['coverage', list(totals.sometimes) || 'no coverage assertions'],
    ['virtual time', span(virtualUs)],
    ['events', `${number(events)}${speed}`],
    ['violations', violations.length === 0 ? 'none' : `${violations.length}: ${worst(violations)}`],
  ];

  const lines = rows.map(([name, value]) => `${name.padEnd(13)} ${value}`);
  if (violations.length > 0) return lines;

  if (totals.skipped !== undefined) {
    lines.push(
      `Inconclusive: the batch was aborted after ${number(seeds)} of ${number(seeds + totals.skipped)} seeds.`,
    );
  }
  if (totals.unchecked !== undefined) {
    lines.push(
      'Inconclusive: no answer was checked. Add an invariant, or a judge such as `(history) => linearizable(history, register)`. ' +
        "To test only for crashes and recovery, use the judge `() => ({ verdict: 'ok' })`.",
    );
  }
  if (counted === 0) lines.push('Inconclusive: every seed was discarded, for the reasons above.');
  for (const what of never) lines.push(`Inconclusive: the coverage assertion "${what}" was never hit.`);
  return lines;
}

function worst(violations: Totals['violations']): string {
  const byInvariant = new Map<string, number>();
  for (const { invariant } of violations) add(byInvariant, describeInvariant(invariant), 1);
  return [...byInvariant].map(([invariant, count]) => `${invariant} (${count})`).join('; ');
}

const list = (counts: Readonly<Record<string, number>>): string =>
  Object.entries(counts)
    .map(([what, count]) => `${what} ${number(count)}`)
    .join(', ');

const number = (value: number): string => Math.round(value).toLocaleString('en');

function span(us: number): string {
  const seconds = us / 1_000_000;
  if (seconds < 120) return `${seconds.toFixed(1)} s`;
  if (seconds < 7_200) return `${(seconds / 60).toFixed(1)} min`;
  return seconds < 172_800 ? `${(seconds / 3_600).toFixed(1)} h` : `${(seconds / 86_400).toFixed(1)} d`;
}

function add(to: Map<string, number>, what: string, count: number): void {
  to.set(what, (to.get(what) ?? 0) + count);
}

const inOrder = (counts: ReadonlyMap<string, number>): Record<string, number> =>
  Object.fromEntries([...counts].sort(([a], [b]) => (a < b ? -1 : 1)));
