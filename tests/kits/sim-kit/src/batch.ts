/** Runs seeds in parallel until one violates an invariant, and sums their results. */
import { relative } from 'node:path';
import {
  describeInvariant,
  type ReproducedSeed,
  type Run,
  type SeedReport,
  STALLED,
  Summary,
  summaryLines,
  type Totals,
  toTestSource,
} from '@dsys/sim';
import { EXIT } from './bad-input.ts';
import type { Bundle } from './bundle.ts';
import type { Job } from './engine.ts';
import type { Io } from './io.ts';
import type { Options } from './options.ts';
import { reproduceSeed, runJobs } from './pool.ts';
import { startProgress } from './progress.ts';
import { saveRun } from './saved-run.ts';
import type { Place } from './systems.ts';

/** A seed that broke something, and how to see it again. */
export interface Failure {
  readonly seed: number;
  /** The line that shows it again, from the seed; and from the file. */
  readonly command: string;
  readonly replay: string | null;
  /** The run that was saved, from the root. */
  readonly file: string | null;
  readonly run: Run | null;
  /** Why it is not short, or null. */
  readonly whole: string | null;
  /** A regression test, unless it would be too long to read. */
  readonly test: string | null;
}

/** The result of a batch. */
export interface BatchResult extends Totals {
  readonly tookMs: number;
  readonly interrupted: boolean;
  readonly failure: Failure | null;
}

/** Runs a batch, and prints what came of it. The exit code. */
export async function runBatch(io: Io, place: Place, bundle: Bundle, options: Options): Promise<number> {
  const startedAt = io.now();
  const summary = new Summary();
  const found: { readonly job: Job; readonly report: SeedReport }[] = [];
  const total = options.forMs === null ? options.seeds! : options.forMs / 1_000;
  const progress = startProgress(io, total, options.forMs === null ? 'seeds' : 'seconds');
  let given = 0;
  let ran = 0;

  const next = (): Job | null => {
    if (found.length > 0 && !options.keepGoing) return null;
    if (options.forMs === null ? given >= options.seeds! : io.now() - startedAt >= options.forMs) return null;
    return jobOf(options, options.from + given++);
  };

  try {
    await runJobs({
      url: bundle.url,
      workers: options.forMs === null ? Math.min(options.workers, options.seeds!) : options.workers,
      next,
      signal: io.signal,
      onRan(job, { report }) {
        if (report === null) return;
        ran++;
        summary.add(report);
        if (report.violation !== null) found.push({ job, report });
        const done = options.forMs === null ? ran : (io.now() - startedAt) / 1_000;
        progress.update(done, `${ran} seeds, ${found.length} violations`);
      },
    });
  } finally {
    progress.stop();
  }

  const tookMs = io.now() - startedAt;
  const first = found.sort((a, b) => a.job.seed - b.job.seed)[0];
  const failure = first === undefined ? null : await describe(io, place, bundle, options, first.job, first.report);
  const result: BatchResult = { ...summary.totals(), tookMs, interrupted: io.signal.aborted, failure };
  io.stdout.write(
    options.json ? `${JSON.stringify({ system: place.name, ...asked(options), ...result })}\n` : shown(result),
  );
  if (result.outcome === 'broken') return EXIT.broken;
  if (result.interrupted) return EXIT.interrupted;
  return result.outcome === 'held' ? EXIT.held : EXIT.nothingProven;
}

/** The job that this seed is. */
export const jobOf = ({ variant, profile, operations, twice }: Options, seed: number): Job => ({
  seed,
  variant,
  profile,
  operations,
  scales: null,
  maxEvents: null,
  twice,
});

const asked = ({ variant, profile, from }: Options) => ({ variant, profile, from });

/** Longer ones are only in the file. */
const READABLE_ACTIONS = 60;

/**
 * Saves a failing run and returns how to reproduce it. The violation is printed first, because shrinking may take
 * minutes.
 */
export async function describe(
  io: Io,
  place: Place,
  bundle: Bundle,
  options: Options,
  job: Job,
  { violation }: SeedReport,
): Promise<Failure> {
  const { name } = place;
  if (options.shrink && !options.json) {
    io.stderr.write(
      `Seed ${job.seed} failed; shrinking it …\n  ${describeInvariant(violation!.invariant)}: ${violation!.detail}\n`,
    );
  }

  const command = again(name, options, job.seed);
  const caught = options.shrink ? await shrunk(io, bundle, job) : null;
  if (caught === null) return { seed: job.seed, command, replay: null, file: null, run: null, whole: null, test: null };

  const { run, whole } = caught;
  const file = saveRun(
    io,
    options.variant === null ? name : `${name}-${options.variant}`,
    run,
    await bundle.engine.events(run),
  );

  const from = `./${relative(`${io.root}/.sim`, `${io.root}/${place.file}`)}`.replace('./..', '..');
  const prefix = place.isInTable ? `systems[${JSON.stringify(name)}].` : '';
  const system = prefix + (options.variant === null ? 'system' : `variants[${JSON.stringify(options.variant)}]`);
  const { isService } = bundle.engine;
  const simulation = bundle.engine.optionsOf(job)!;
  // The test of a service or of a stall simulates the seed again, so it lists no actions.
  const test =
    isService || run.violation?.invariant === STALLED || run.actions.length <= READABLE_ACTIONS
      ? toTestSource(run, { from, system, judge: `${prefix}judge`, isService, simulation })
      : null;
  return { seed: job.seed, command, replay: `npm run sim -- ${name} --replay ${file} --trace`, file, run, whole, test };
}

/** Shows how far it is: of a long run it can take a minute. Ctrl-C takes what is there. */
async function shrunk(io: Io, bundle: Bundle, job: Job): Promise<ReproducedSeed | null> {
  const progress = startProgress(io, 20_000, 'replays at most');
  try {
    return await reproduceSeed(bundle.url, job, io.signal, ({ actions, replays }) =>
      progress.update(replays, `${actions} actions are left`),
    );
  } finally {
    progress.stop();
  }
}

/** The line that runs one seed of this batch again. */
export function again(name: string, { variant, profile, operations }: Options, seed: number): string {
  const more = [
    variant === null ? '' : ` --variant ${variant}`,
    profile === null ? '' : ` --profile ${profile}`,
    operations === null ? '' : ` --operations ${operations}`,
  ];
  return `npm run sim -- ${name}${more.join('')} --seed ${seed} --trace --no-shrink`;
}

function shown(result: BatchResult): string {
  const lines = summaryLines(result, result.tookMs);
  if (result.interrupted) lines.push('Interrupted: what is above is what was done.');
  return `${[...lines, ...failureLines(result.failure, result.violations)].join('\n')}\n`;
}

/** Formats a failure as readable lines. */
export function failureLines(failure: Failure | null, violations: Totals['violations']): string[] {
  if (failure === null) return [];
  const { seed, command, replay, run, whole, test } = failure;
  const { invariant, detail } = violations.find((each) => each.seed === seed)!;
  const title = `Seed ${seed} violates the invariant "${describeInvariant(invariant)}"`;
  const lines = ['', title, `  ${detail}`, `Rerun:   ${command}`];
  if (run === null) return lines;
  if (whole !== null) {
    lines.push(`Not shrunk: ${whole}`);
  } else if (invariant === STALLED) {
    lines.push('Shrunk to the faults that the stall needs:', `  ${run.violation!.detail}`, 'Its trace:');
  } else {
    lines.push(`Shrunk to ${run.actions.length} actions:`);
  }
  lines.push(`         ${replay}`);
  if (test !== null) lines.push('', 'As a test:', '', test.trimEnd());
  return lines;
}
