/**
 * `npm run mutants -- --generate`: selects generated mutants, runs them and reports the survivors.
 * `docs/decisions/0075-generated-mutants.md` has the reasons for having our own generator and runner.
 */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { join, relative, sep } from 'node:path';
import { parseArgs } from 'node:util';
import { Analysis, type Outcome } from './analysis.ts';
import { bundle } from './bundle.ts';
import { emptyCache, readCache, writeCache } from './cache.ts';
import { type GeneratedMutant, hashOf, Instrumenter, OPERATORS } from './instrument.ts';
import { cpuMs, TestThread } from './test-thread.ts';

const HELP = `Usage: npm run mutants -- --generate PACKAGE[/SUITE] [options]

Generates mutants of a package's protocol logic and runs its short tests against them.
A suite, such as core/service, is another part of a package with its own settings and tests.
Without --critical or --sample, it runs all mutants.

  --critical     select the comparisons of a quorum, term, ballot, view, digest or boot,
                 and of the names in the setting criticalNames
  --sample N     select N of the other mutants that pass the filters below
  --seed N       seed of the sample (default 1)
  --operators A,B
                 only mutants of these operators: ${OPERATORS.join(', ')}
  --file TEXT    only mutants whose path contains TEXT
  --id TEXT      only mutants whose ID contains TEXT; repeat it to select several
  --tests TEXT   only test files whose path contains TEXT
  --cap SECONDS  processor time per mutant (default 2)
  --survivors    print each undetected mutant
  --killers      print each detected mutant with the test that failed
  --list         print the selected mutants without running them
  --recheck      also run the mutants that are recorded as equivalent, and report any that a test detects
  --fresh        discard cached results
  --gate N       for CI: run N critical mutants, and fail only if one passes every test`;

const OPTIONS = {
  generate: { type: 'string' },
  critical: { type: 'boolean' },
  sample: { type: 'string' },
  seed: { type: 'string', default: '1' },
  operators: { type: 'string', default: OPERATORS.join() },
  file: { type: 'string', default: '' },
  id: { type: 'string', multiple: true },
  tests: { type: 'string', default: '' },
  cap: { type: 'string', default: '2' },
  survivors: { type: 'boolean' },
  killers: { type: 'boolean' },
  list: { type: 'boolean' },
  recheck: { type: 'boolean' },
  fresh: { type: 'boolean' },
  gate: { type: 'string' },
  help: { type: 'boolean' },
} as const;

const parse = (args: string[]) => parseArgs({ args, options: OPTIONS }).values;
type Flags = ReturnType<typeof parse>;
type Print = (line: string) => void;
type Outcomes = Map<GeneratedMutant, Outcome | 'equivalent'>;

/** The contents of a package's `test/generated-mutants.json`, or of `test/generated-mutants.SUITE.json`. */
interface Settings {
  /** Regular expressions for paths below `src`. A file is mutated if it matches `include` and not `exclude`. */
  readonly include?: readonly string[];
  readonly exclude?: readonly string[];
  /** Functions in those files that are not protocol logic, such as option checks. */
  readonly excludeFunctions?: readonly string[];
  /** Case-insensitive regular expressions for further names whose comparisons are critical. */
  readonly criticalNames?: readonly string[];
  /** Folders with short tests, relative to the package. The default is `test`. */
  readonly testFolders?: readonly string[];
  /** Regular expressions for the paths of test files, relative to the package. By default, all short tests run. */
  readonly tests?: readonly string[];
  /** Whether every critical mutant is known to be detected or equivalent. Only then can `--gate` fail. */
  readonly complete: boolean;
  /** Maps the ID of each equivalent mutant to the reason why it cannot change behaviour. */
  readonly equivalent: Readonly<Record<string, string>>;
}

/** Returns relative paths with `/` on every system, because the settings' patterns and the mutants' IDs use it. */
const filesBelow = (folder: string, suffix: string): string[] =>
  (readdirSync(folder, { recursive: true }) as string[])
    .filter((name) => name.endsWith(suffix))
    .map((name) => name.replaceAll(sep, '/'))
    .sort();

function generate(folder: string, { include = [''], exclude = [], criticalNames = [] }: Settings) {
  const instrumenter = new Instrumenter(criticalNames.map((pattern) => new RegExp(pattern, 'i')));
  const sources = new Map<string, string>();
  for (const name of filesBelow(join(folder, 'src'), '.ts')) {
    const matches = (pattern: string): boolean => new RegExp(pattern).test(name);
    if (!include.some(matches) || exclude.some(matches)) continue;
    const path = join(folder, 'src', name);
    sources.set(path, instrumenter.instrument(`src/${name}`, readFileSync(path, 'utf8')));
  }
  return { mutants: instrumenter.mutants, sources };
}

function testFilesOf(folder: string, { testFolders = ['test'], tests = [''] }: Settings, text: string): string[] {
  const isSelected = (path: string): boolean =>
    path.includes(text) && tests.some((pattern) => new RegExp(pattern).test(path));
  return testFolders
    .flatMap((each) => filesBelow(join(folder, each), '.test.ts').map((name) => join(folder, each, name)))
    .filter((path) => isSelected(relative(folder, path).replaceAll(sep, '/')));
}

const staleIds = ({ equivalent }: Settings, mutants: readonly GeneratedMutant[]): string[] =>
  Object.keys(equivalent).filter((id) => !mutants.some((mutant) => mutant.id === id));

/** Returns the IDs that are listed as equivalent, but match no mutant of the package in `folder`. It runs no tests. */
export function staleEquivalents(folder: string, settings: Settings): string[] {
  return staleIds(settings, generate(folder, settings).mutants);
}

/** Takes the mutants with the lowest hashes, so that an unrelated edit changes little of a sample. */
function sampleOf(mutants: readonly GeneratedMutant[], size: number, seed: string): GeneratedMutant[] {
  const ranked = mutants.map((mutant) => ({ mutant, rank: hashOf(`${seed} ${mutant.id}`) }));
  ranked.sort((a, b) => (a.rank < b.rank ? -1 : 1));
  return ranked.slice(0, size).map(({ mutant }) => mutant);
}

function select(mutants: readonly GeneratedMutant[], flags: Flags): GeneratedMutant[] {
  const operators = flags.operators.split(',');
  const all = mutants
    .filter(({ operator, file }) => operators.includes(operator) && file.includes(flags.file))
    .filter(({ id }) => flags.id?.some((text) => id.includes(text)) ?? true);
  const critical = all.filter(({ isCritical }) => isCritical);
  const others = all.filter(({ isCritical }) => !isCritical);
  let chosen = [...(flags.critical ? critical : []), ...sampleOf(others, Number(flags.sample ?? 0), flags.seed)];

  if (flags.gate !== undefined) {
    chosen = sampleOf(critical, Number(flags.gate), flags.seed);
  } else if (!flags.critical && flags.sample === undefined) {
    chosen = [...all];
  }
  return chosen.sort((a, b) => a.index - b.index);
}

const describe = ({ file, line, id, isCritical }: GeneratedMutant): string =>
  `${isCritical ? '!' : ' '} ${file}:${line}  ${id}`;

function summarize(label: string, outcomes: readonly string[], print: Print): void {
  if (outcomes.length === 0) return;
  const count = (outcome: string): number => outcomes.filter((each) => each === outcome).length;
  const detectable = outcomes.length - count('equivalent');
  const percent = detectable === 0 ? 100 : (100 * count('killed')) / detectable;
  const counts = ['killed', 'equivalent', 'survived', 'uncovered', 'capped'].map((each) => `${count(each)} ${each}`);
  print(`${label}: ${outcomes.length} mutants, ${counts.join(', ')}; ${percent.toFixed(1)} % of non-equivalent killed`);
}

async function run(folder: string, suffix: string, settings: Settings, flags: Flags, print: Print): Promise<Outcomes> {
  const { mutants, sources } = generate(folder, settings);
  const eligible = mutants.filter(({ functionName }) => !settings.excludeFunctions?.includes(functionName));
  const selected = select(eligible, flags);
  const outcomes: Outcomes = new Map();
  for (const id of staleIds(settings, mutants)) print(`stale entry in the list of equivalent mutants: ${id}`);

  if (flags.list) {
    for (const mutant of selected) print(describe(mutant));
    return outcomes;
  }

  for (const mutant of selected) if (mutant.id in settings.equivalent) outcomes.set(mutant, 'equivalent');
  const pending = selected.filter((mutant) => flags.recheck || !outcomes.has(mutant));

  const workspace = join(folder, 'node_modules', '.cache', 'mutants');
  mkdirSync(workspace, { recursive: true });
  const cachePath = join(workspace, `results${suffix}.json`);
  const bundlePath = join(workspace, `tests-${process.pid}.mjs`);
  const cache = flags.fresh ? emptyCache() : readCache(cachePath);
  const testFiles = testFilesOf(folder, settings, flags.tests);
  await bundle(testFiles, sources, mutants.length, bundlePath);

  const thread = new TestThread(bundlePath);
  const analysis = new Analysis(thread, cache, mutants);
  try {
    await analysis.collect(folder, testFiles);
    await analysis.measure(pending);
    let savedAtMs = -Infinity;
    for (const mutant of pending) {
      const outcome = await analysis.judge(mutant, Number(flags.cap) * 1000);
      if (outcomes.has(mutant)) {
        if (outcome !== 'killed') continue;
        print(`recorded as equivalent, but detected: ${mutant.id}`);
      }

      outcomes.set(mutant, outcome);
      if (outcome === 'killed' && flags.killers) {
        print(`killed    ${describe(mutant)}\n    ${analysis.killerOf(mutant)}`);
      }

      if (outcome !== 'killed' && (flags.survivors || flags.gate)) print(`${outcome.padEnd(9)} ${describe(mutant)}`);
      if (cpuMs() - savedAtMs < 10_000) continue;

      writeCache(cachePath, cache);
      savedAtMs = cpuMs();
    }
    writeCache(cachePath, cache);
  } finally {
    await thread.stop();
    rmSync(bundlePath);
  }

  for (const [name, reason] of analysis.broken) print(`ignored, because it fails without a mutant: ${name}: ${reason}`);
  return outcomes;
}

/** Runs the command for a package in the folder `packages`, and returns its exit code. */
export async function generateCommand(args: string[], packages: string, print: Print): Promise<number> {
  const flags = args.includes('--help') ? null : parse(args);
  if (flags === null) {
    print(HELP);
    return 0;
  }

  for (const name of ['sample', 'cap', 'gate'] as const) {
    if (!(Number(flags[name] ?? 1) > 0)) {
      throw new RangeError(`--${name} must be a positive number, got ${flags[name]}`);
    }
  }

  for (const name of flags.operators.split(',')) {
    if (!OPERATORS.some((operator) => operator === name)) {
      throw new RangeError(`--operators has the unknown operator "${name}"; choose from ${OPERATORS.join(', ')}`);
    }
  }

  const target = flags.generate ?? '';
  const [name = '', suite] = target.split('/');
  const folder = join(packages, name);
  const suffix = suite === undefined ? '' : `.${suite}`;
  const settingsPath = join(folder, 'test', `generated-mutants${suffix}.json`);
  if (!existsSync(settingsPath)) {
    throw new RangeError(`${settingsPath} does not exist; name a package or suite that has one`);
  }

  const settings = JSON.parse(readFileSync(settingsPath, 'utf8')) as Settings;
  if (flags.gate !== undefined && !settings.complete) {
    print(`${target}: skipped, because its list of equivalent mutants is not complete`);
    return 0;
  }

  const outcomes = [...(await run(folder, suffix, settings, flags, print))];
  const of = (critical: boolean) => outcomes.filter(([{ isCritical }]) => isCritical === critical).map(([, is]) => is);
  summarize(`${target}, critical`, of(true), print);
  summarize(`${target}, others`, of(false), print);
  print(`${Math.round(cpuMs() / 1000)} s of processor time`);
  return settings.complete && of(true).some((outcome) => outcome === 'survived' || outcome === 'uncovered') ? 1 : 0;
}
