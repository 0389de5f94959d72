import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { cpus, totalmem } from 'node:os';
import { dirname, join } from 'node:path';
import { type Comparison, type Measured, measure } from './measure.ts';
import { processor } from './processor.ts';

export interface BenchOptions {
  /** npm packages used for comparison. Their installed versions are printed. */
  readonly peers?: readonly string[];
  /** `import.meta.url` of the program, from which peers are looked up. */
  readonly from: string;
  /** Command-line arguments. Default: those of this process. */
  readonly args?: readonly string[];
}

/** A table cell that holds a ratio, such as `1.4 x` or `1.4 x (1.2 to 1.5)`. */
const RATIO = /^[\d.e+-]+ x( \(.*\))?$/;

/**
 * A benchmark program. It prints the machine, versions and command, then one table per comparison. `--json` prints one
 * JSON document instead. `--only TEXT` selects comparisons by title, and can be repeated. `--quick` is a smoke test
 * that runs up to three rounds, starting none after one second. It reports no ratios, because the JIT compiler has not
 * finished by then, and a ratio can be wrong by a factor of two.
 */
export class Bench {
  /** Whether `--quick` was given, in which case benchmarks should use small inputs. */
  readonly isQuick: boolean;
  readonly #json: boolean;
  readonly #only: readonly string[];
  readonly #head: Record<string, string>;
  readonly #results: (Measured | { title: string; rows: Record<string, unknown>[] })[] = [];

  constructor(name: string, { peers = [], from, args = process.argv.slice(2) }: BenchOptions) {
    if (args.includes('--help')) {
      console.log(
        `Benchmark of ${name}.\n\n  --only TEXT  comparisons whose title contains TEXT; can be repeated\n  --quick      a smoke test: few rounds, and no ratios\n  --json       one JSON document instead of tables`,
      );
      process.exit(0);
    }

    this.#json = args.includes('--json');
    this.isQuick = args.includes('--quick');
    this.#only = args.filter((_, i) => args[i - 1] === '--only');

    this.#head = {
      command: ['npm run bench --', name, ...args.map((arg) => (arg.includes(' ') ? `'${arg}'` : arg))].join(' '),
      machine: `${processor()}, ${cpus().length} cores, ${Math.round(totalmem() / 2 ** 30)} GiB`,
      runtime: `Node ${process.version}, ${process.platform} ${process.arch}`,
      ...Object.fromEntries(peers.map((peer) => [peer, versionOf(peer, from)])),
      ...(this.isQuick && { note: '--quick is a smoke test: rates are unreliable, and ratios are omitted' }),
    };
    if (!this.#json) for (const [key, value] of Object.entries(this.#head)) console.log(`${key.padEnd(10)} ${value}`);
  }

  /** Returns whether `--only` excludes this title, so that its setup can be skipped. */
  skips(title: string): boolean {
    return this.#only.length > 0 && !this.#only.some((text) => title.includes(text));
  }

  async compare(comparison: Comparison): Promise<Measured | null> {
    if (this.skips(comparison.title)) return null;
    const measured = this.isQuick
      ? withoutRatios(await measure({ ...comparison, rounds: 3, warmup: 1, minRoundSeconds: 0, mostSeconds: 1 }))
      : await measure(comparison);
    this.#results.push(measured);
    if (!this.#json) print(measured);
    return measured;
  }

  /** Reports other measurements, such as memory or sizes. Write a ratio as `1.4 x`, so that `--quick` omits it. */
  table(title: string, measured: Record<string, unknown>[]): void {
    const rows = this.isQuick ? measured.map(withoutRatioCells) : measured;
    this.#results.push({ title, rows });
    if (this.#json) return;
    console.log(`\n${title}`);
    console.table(rows);
  }

  /**
   * Prints the JSON document if requested, and lists the targets. A missed target is not a failure, because timings are
   * noisy.
   */
  end(): void {
    if (this.#json) {
      console.log(JSON.stringify({ ...this.#head, results: this.#results }, null, 2));
      return;
    }

    const targets = this.#results.flatMap((r) =>
      'target' in r && r.target !== null ? [{ title: r.title, ...r.target, got: r.figures[0]!.ratio! }] : [],
    );
    if (targets.length === 0) return;

    console.log('\nTargets');
    for (const t of targets) {
      console.log(
        `  ${t.reached ? 'reached' : 'MISSED '}  ${t.got.toFixed(2)} x (at least ${t.atLeast} x)  ${t.title}`,
      );
    }
  }
}

function withoutRatios(measured: Measured): Measured {
  const figures = measured.figures.map((figure) => ({ ...figure, ratio: null, ratioRange: null }));
  return { ...measured, figures, target: null, fastestPeer: null };
}

function withoutRatioCells(row: Record<string, unknown>): Record<string, unknown> {
  return Object.fromEntries(Object.entries(row).filter(([, cell]) => !RATIO.test(String(cell))));
}

function print({ title, unit, clock, figures, fastestPeer }: Measured): void {
  console.log(`\n${title}${clock === 'cpu' ? ' (processor time)' : ''}`);
  if (fastestPeer !== null) console.log(`  ${fastestPeer.ratio.toFixed(2)} x the fastest peer, ${fastestPeer.name}`);
  const width = Math.max(...figures.map((f) => f.name.length));
  for (const f of figures) {
    const spread = `${amount(f.slowest)} to ${amount(f.fastest)}`;
    const range = f.ratioRange?.map((limit) => limit.toFixed(2)).join(' to ');
    const ratio = f.ratio === null ? '' : `  ${f.ratio.toFixed(2)} x (${range})`;
    console.log(
      `  ${f.name.padEnd(width)}  ${amount(f.perSecond).padStart(9)} ${unit}/s  (${spread})  ${f.cores?.toFixed(2) ?? 'unknown'} cores${ratio}`,
    );
  }
}

/** Formats a number with three significant digits: 12345678 becomes "12.3 M". */
function amount(perSecond: number): string {
  const [value, suffix] =
    perSecond >= 1e6 ? [perSecond / 1e6, ' M'] : perSecond >= 1e3 ? [perSecond / 1e3, ' k'] : [perSecond, ''];
  return `${value >= 100 ? value.toFixed(0) : value >= 10 ? value.toFixed(1) : value.toFixed(2)}${suffix}`;
}

/** The installed version of a package, found without relying on its `exports`. */
function versionOf(name: string, from: string): string {
  const paths = createRequire(from).resolve.paths(name) ?? [];
  for (const path of paths) {
    try {
      return (JSON.parse(readFileSync(join(path, name, 'package.json'), 'utf8')) as { version: string }).version;
    } catch {
      // Try the parent directory.
    }
  }
  return `not found from ${dirname(from)}`;
}
