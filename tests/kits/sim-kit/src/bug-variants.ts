/**
 * Counts the seeds in which each buggy variant is detected, per fault profile and per single fault kind. The counts
 * show which bugs go undetected and which fault mixes are ineffective.
 */
import { faultKinds } from '@dsys/sim';
import type { Bundle } from './bundle.ts';
import type { Job } from './engine.ts';
import type { Io } from './io.ts';
import { runJobs } from './pool.ts';
import { startProgress } from './progress.ts';
import type { Place } from './systems.ts';

/** One mistake: by column, in how many seeds it was found; null where such a profile is not tolerated. */
export interface InjectedBug {
  readonly system: string;
  readonly variant: string;
  readonly seeds: number;
  readonly found: Readonly<Record<string, number | null>>;
}

/** Fault injection ends after this many multiples of the protocol's time scale. */
const SCALES = 150;

/** So that a mistake that nothing finds takes a bounded time. */
const EVENTS = 20_000;

/** How much is tried. */
export interface TableOptions {
  /** For each mistake and column. */
  readonly seeds: number;
  readonly from: number;
  readonly operations: number;
  readonly workers: number;
}

/** Harsh and mild as they are drawn, then harsh latencies without faults, then with each kind alone. */
export function columns(): { readonly name: string; readonly profile: Job['profile'] }[] {
  return [
    { name: 'harsh', profile: 'harsh' },
    { name: 'mild', profile: 'mild' },
    { name: 'none', profile: { alone: null } },
    ...faultKinds().map((kind) => ({ name: kind, profile: { alone: kind } })),
  ];
}

/** Runs all variants of one system. Seeds that were aborted count as not detected. */
export async function tryVariants(io: Io, place: Place, bundle: Bundle, options: TableOptions): Promise<InjectedBug[]> {
  const all = columns();
  const jobs: { readonly job: Job; readonly column: string }[] = [];
  for (const variant of bundle.engine.variants) {
    for (const { name, profile } of all) {
      for (let seed = options.from; seed < options.from + options.seeds; seed++) {
        jobs.push({
          column: name,
          job: {
            seed,
            variant,
            profile,
            operations: options.operations,
            scales: SCALES,
            maxEvents: EVENTS,
            twice: false,
          },
        });
      }
    }
  }

  const found = new Map(bundle.engine.variants.map((variant) => [variant, new Map<string, number | null>()]));
  const progress = startProgress(io, jobs.length, 'seeds');
  const columnOf = new Map<string, string>();
  let given = 0;
  let done = 0;

  try {
    await runJobs({
      url: bundle.url,
      workers: options.workers,
      signal: io.signal,
      next() {
        const next = jobs[given++];
        if (next !== undefined) columnOf.set(keyOf(next.job), next.column);
        return next?.job ?? null;
      },
      onRan(job, { report }) {
        const counts = found.get(job.variant!)!;
        const column = columnOf.get(keyOf(job))!;
        if (report === null) {
          counts.set(column, null);
        } else {
          counts.set(column, (counts.get(column) ?? 0) + (report.violation === null ? 0 : 1));
        }
        progress.update(++done, `${place.name} ${job.variant}`);
      },
    });
  } finally {
    progress.stop();
  }

  return [...found].map(([variant, counts]) => ({
    system: place.name,
    variant,
    seeds: options.seeds,
    found: Object.fromEntries(all.map(({ name }) => [name, counts.get(name) ?? (counts.has(name) ? null : 0)])),
  }));
}

const keyOf = ({ seed, variant, profile }: Job): string => JSON.stringify([seed, variant, profile]);

/** The page of the docs. */
export function page(
  rows: readonly InjectedBug[],
  { seeds, operations }: Pick<TableOptions, 'seeds' | 'operations'>,
): string {
  const line = (cells: readonly string[]) => `| ${cells.join(' | ')} |\n`;
  const table = columns().map(({ name }) =>
    line([name, ...rows.map(({ found }) => (found[name] === null ? '–' : String(found[name])))]),
  );
  return `# Injected bugs

This page shows how often randomized simulation detects a bug. Each column is an example program with one injected bug. Each
number shows in how many of ${seeds} simulated runs (seeds) the bug was detected.

Each row is a fault configuration. *harsh* and *mild* mix all fault kinds, *none* has only message delays, and every
other row adds one fault kind to those delays. A dash means that the protocol does not claim to tolerate that kind. Faults end after
${operations.toLocaleString('en')} operations, or ${SCALES} times the protocol's timeout, and a run ends after ${EVENTS.toLocaleString('en')} events.

Written by \`npm run sim -- ${[...new Set(rows.map(({ system }) => system))].join(' ')} --table --out docs/injected-bugs.md\`; the long
tests compare it with what they find.

${line(['faults', ...rows.map(({ system, variant }) => `${system}: ${variant}`)])}${line(['---', ...rows.map(() => '--:')])}${table.join('')}`;
}
