/**
 * Simulates a package's mutants (`test/mutants.ts`). Each system is bundled with the mutant and runs until a seed finds
 * a violation or the time is up.
 */
import { existsSync, mkdtempDisposableSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { describeInvariant, type SeedReport } from '@dsys/sim';
import { build, type Plugin } from 'esbuild';
import { BadInput } from './bad-input.ts';
import { bundleAll } from './bundle.ts';
import type { Job } from './engine.ts';
import type { Io } from './io.ts';
import { JobError, runJobs } from './pool.ts';
import type { Place } from './systems.ts';

/** One of them. */
export interface Row {
  readonly id: string;
  readonly sentence: string;
  /** From the package's folder. */
  readonly file: string;
  readonly find: string;
  readonly replace: string;
  readonly killedBy: readonly string[];
  /** Why no schedule can show it, where that is so. */
  readonly unshowable?: string;
  /** The systems that can show it, the likeliest first. Default: all of the package. */
  readonly systems?: readonly string[];
}

/** The simulation result for one mutant. */
export interface Kill {
  readonly id: string;
  /** Null: no seed broke anything in time. */
  readonly found: { readonly system: string; readonly seed: number; readonly what: string } | null;
  /** Of work, a thread; and how many seeds and events that were. */
  readonly ms: number;
  readonly seeds: number;
  readonly events: number;
}

/** Throws `BadInput` if the package has no mutant list. */
export async function readRows(root: string, name: string): Promise<readonly Row[]> {
  const file = join(root, 'packages', name, 'test', 'mutants.ts');
  if (!existsSync(file)) throw new BadInput(`packages/${name} has no test/mutants.ts`);

  using folder = mkdtempDisposableSync(join(tmpdir(), 'dsys-mutants-'));
  const outfile = join(folder.path, 'rows.mjs');

  await build({ entryPoints: [file], bundle: true, outfile, format: 'esm', platform: 'node', logLevel: 'silent' });
  const { rows } = (await import(pathToFileURL(outfile).href)) as { rows?: readonly Row[] };
  if (!Array.isArray(rows)) throw new BadInput(`packages/${name}/test/mutants.ts exports no rows`);
  return rows;
}

/** Throws `BadInput` where the text of one is not in its file exactly once: better before an hour of seeds than behind it. */
export function checkPlaces(root: string, name: string, rows: readonly Row[]): void {
  for (const { id, file, find } of rows) {
    const path = join(root, 'packages', name, file);
    if (!existsSync(path) || readFileSync(path, 'utf8').split(find).length !== 2) {
      throw new BadInput(`${id}: its text must be once in packages/${name}/${file}`);
    }
  }
}

/** Puts the fault in where the file is read. */
function faulty(path: string, { id, find, replace }: Row): Plugin {
  return {
    name: `mutant ${id}`,
    setup(building) {
      building.onLoad({ filter: /\.ts$/ }, (loading) => {
        if (loading.path !== path) return undefined;
        return { contents: readFileSync(path, 'utf8').replace(find, () => replace), loader: 'ts' };
      });
    },
  };
}

/** A seed that uses this much processor time is considered hung, which counts as detection. */
const HANGS_AFTER_MS = 30_000;
/** A coverage assertion that holds in this many seeds without the mutant, and in none with it, counts as detection. */
export const MIN_COVERED_SEEDS = 15;

/** The prefix of such a detection in a report. */
export const NEVER = 'coverage assertion never hit:';

/**
 * Runs are kept short, so that many seeds fit. Fault injection ends after this many operations or multiples of the time
 * scale.
 */
const OPERATIONS = 1_000;
const SCALES = 60;
/** Limits how far a run can exceed the time budget, even on a busy machine. */
const MAX_EVENTS = 200_000;

/** How seeds are run. */
export interface KillOptions {
  readonly root: string;
  readonly name: string;
  readonly places: readonly Place[];
  /** Of work, for all systems together; each thread has so much. */
  readonly ms: number;
  readonly workers: number;
}

/** The control run without a mutant: its violations and coverage. */
export interface Control extends Kill {
  /** By system and what should happen sometimes: the seeds in which it did. */
  readonly coverage: ReadonlyMap<string, ReadonlyMap<string, ReadonlySet<number>>>;
}

/** Runs what is there, without a fault. */
export async function control(io: Io, options: KillOptions): Promise<Control> {
  const coverage = new Map<string, Map<string, Set<number>>>();
  const kill = await runSeeds(io, null, options, (system, { seed, sometimes }) => {
    if (!coverage.has(system)) coverage.set(system, new Map());
    const seen = coverage.get(system)!;
    for (const [what, count] of Object.entries(sometimes)) {
      if (!seen.has(what)) seen.set(what, new Set());
      if (count > 0) seen.get(what)!.add(seed);
    }
    return null;
  });
  return { ...kill, coverage };
}

/**
 * Runs seeds with the mutant until one finds a violation, or until a coverage assertion that is common in the control
 * run has never held. In the latter case, `npm run sim` would exit with 2.
 */
export function killBySeeds(io: Io, row: Row, { coverage }: Control, options: KillOptions): Promise<Kill> {
  const met = new Set<string>();
  const missed = new Map<string, number>();
  return runSeeds(io, row, options, (system, { seed, sometimes }) => {
    for (const [what, seeds] of coverage.get(system) ?? []) {
      const assertion = `${system}: ${what}`;
      if ((sometimes[what] ?? 0) > 0) met.add(assertion);
      if (met.has(assertion) || !seeds.has(seed)) continue;
      const count = (missed.get(assertion) ?? 0) + 1;
      if (count === MIN_COVERED_SEEDS) return `${NEVER} ${what}`;
      missed.set(assertion, count);
    }
    return null;
  });
}

/**
 * Runs seeds from 1 upward, giving each system the same number of events. `look` inspects passing runs and can report a
 * failure.
 */
async function runSeeds(
  io: Io,
  row: Row | null,
  options: KillOptions,
  look: (system: string, report: SeedReport) => string | null,
): Promise<Kill> {
  const { root, name, ms, workers } = options;
  const places = row?.systems?.map((each) => options.places.find((place) => place.name === each)!) ?? options.places;
  const plugins = row === null ? [] : [faulty(join(root, 'packages', name, row.file), row)];
  const all = { id: row?.id ?? '', found: null as Kill['found'], ms: 0, seeds: 0, events: 0 };
  using loaded = await bundleAll(root, places, plugins);
  const startedAt = io.worked();
  const spent = () => (io.worked() - startedAt) / workers;
  const turns = new Map(places.map(({ name: system }) => [system, { system, given: 0, ran: 0, events: 0 }]));

  // Running seeds are assumed to be as long as earlier ones.
  const share = ({ given, ran, events }: { given: number; ran: number; events: number }) =>
    ran === 0 ? given : (events * given) / ran;
  const inProgress = new Map<string, Job>();
  const keyOf = ({ system, seed }: Job) => `${system} ${seed}`;
  const hung = new AbortController();
  let endedAt = 0;
  const watch = setInterval(() => spent() - endedAt > HANGS_AFTER_MS && hung.abort(), 500);

  try {
    await runJobs({
      url: loaded.url,
      workers,
      signal: AbortSignal.any([io.signal, hung.signal]),
      next() {
        if (all.found !== null || spent() >= ms) return null;
        const turn = [...turns.values()].reduce((least, each) => (share(each) < share(least) ? each : least));
        const job = jobOf(turn.system, ++turn.given);
        inProgress.set(keyOf(job), job);
        return job;
      },
      onRan(job, { report }) {
        inProgress.delete(keyOf(job));
        endedAt = spent();
        all.seeds++;
        all.events += report!.events;
        const turn = turns.get(job.system!)!;
        turn.ran++;
        turn.events += report!.events;
        const { violation } = report!;
        const what = violation === null ? look(job.system!, report!) : describeInvariant(violation.invariant);
        if (what !== null) all.found ??= { system: job.system!, seed: job.seed, what };
      },
    });
  } catch (error) {
    if (!(error instanceof JobError)) throw error;
    const { system, seed } = error.job;
    all.found ??= { system: system!, seed, what: 'the simulation throws an error' };
  } finally {
    clearInterval(watch);
  }

  const [endless] = inProgress.values();
  if (hung.signal.aborted && endless !== undefined) {
    all.found ??= { system: endless.system!, seed: endless.seed, what: 'the simulation hangs' };
  }
  return { ...all, ms: spent() };
}

const jobOf = (system: string, seed: number): Job => ({
  system,
  seed,
  variant: null,
  profile: null,
  operations: OPERATIONS,
  scales: SCALES,
  maxEvents: MAX_EVENTS,
  twice: false,
});
