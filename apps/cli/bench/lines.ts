/**
 * Measures the processor time of the commands that read lines, including the start of Node.js. The input is a log
 * column of 100 MB: URL paths whose frequencies follow Zipf's law. With `--baseline`, a built checkout of another
 * version takes turns with this one, and the benchmark fails if their outputs differ. `distinct` and `top` also take
 * turns with DuckDB. It needs `bash`.
 *
 *     npm run bench -- cli [--baseline CHECKOUT] [--megabytes 100] [--rounds 3] [--only TEXT] [--quick]
 */
import { spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { appendFileSync, existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { Bench, ratioSpread, spread } from '@dsys/bench-kit';

interface Run {
  readonly processorSeconds: number;
  readonly elapsedSeconds: number;
  /** A hash of stdout and stderr. */
  readonly digest: string;
  /** The first bytes of stdout. */
  readonly head: string;
}

const bench = new Bench('cli', { from: import.meta.url });
const { values: flags } = parseArgs({
  options: {
    baseline: { type: 'string' },
    megabytes: { type: 'string', default: bench.isQuick ? '2' : '100' },
    rounds: { type: 'string', default: bench.isQuick ? '1' : '3' },
  },
  strict: false,
});
const rounds = Number(flags.rounds);
const programs = [fileURLToPath(new URL('../dist/cli.js', import.meta.url))];
if (flags.baseline !== undefined) programs.push(resolve(String(flags.baseline), 'apps/cli/dist/cli.js'));
for (const program of programs)
  if (!existsSync(program)) throw new Error(`There is no ${program}. Build that checkout, and give its absolute path.`);

// Without the cache, Node.js compiles its own modules in every process, which DuckDB's query does not pay for.
if (Reflect.get(process.config.variables, 'node_use_node_code_cache') === false) {
  console.error('This build of Node.js has no code cache, so it starts slowly. Measure with a build that has one.');
}

const DUCKDB = fileURLToPath(new URL('duckdb.mjs', import.meta.url));
const folder = mkdtempSync(join(tmpdir(), 'dsys-bench-'));
process.on('exit', () => rmSync(folder, { recursive: true, force: true }));

/** Writes paths of about 40 bytes, drawn from ten million pages. After 100 MB, the text repeats. */
function writeLog(file: string, minBytes: number): void {
  let seed = 1;
  const nextLine = (): string => {
    seed = (Math.imul(seed, 1_664_525) + 1_013_904_223) >>> 0;
    const rank = Math.floor(1e7 ** (seed / 2 ** 32));
    return `/catalogue/${(Math.imul(rank, 0x9e3779b1) >>> 0).toString(16)}/reviews?page=${rank % 50}&l=en\n`;
  };
  const parts: Buffer[] = [];
  for (let bytes = 0, i = 0; bytes < minBytes; i++) {
    if (bytes < 100e6) parts.push(Buffer.from(Array.from({ length: 10_000 }, nextLine).join('')));
    const part = parts[i % parts.length]!;
    appendFileSync(join(folder, file), part);
    bytes += part.length;
  }
}

/** Node.js does not report a child's processor time, so bash's `time` appends it to stderr. */
function run(program: string, args: string): Run {
  const timed = ['-c', 'TIMEFORMAT="%U %S %R"; time "$@"', 'bash', process.execPath, program, ...args.split(' ')];
  const { status, stdout, stderr, error } = spawnSync('bash', timed, {
    cwd: folder,
    // Variables such as NODE_OPTIONS and NODE_EXTRA_CA_CERTS would add to the start-up time.
    env: { PATH: process.env['PATH'] },
    stdio: ['ignore', 'pipe', 'pipe'],
    maxBuffer: Infinity,
  });
  if (status !== 0) throw new Error(`${program} ${args} failed: ${error ?? stderr}`);
  const messages = String(stderr).trimEnd().split('\n');
  const [user, system, elapsed] = messages.pop()!.split(' ').map(Number);
  const digest = createHash('sha1').update(stdout).update(messages.join('\n')).digest('hex');
  return { processorSeconds: user! + system!, elapsedSeconds: elapsed!, digest, head: String(stdout.subarray(0, 64)) };
}

/** `aggregate` is DuckDB's equivalent of the command, without spaces. */
function compare(title: string, args: string, rounds: number, aggregate?: string): void {
  if (bench.skips(title)) return;
  const runs = programs.map((): Run[] => []);
  const duckdb: Run[] = [];
  for (let round = 0; round < rounds; round++) {
    for (const [i, program] of programs.entries()) runs[i]!.push(run(program, args));
    if (aggregate !== undefined) duckdb.push(run(DUCKDB, aggregate));
  }
  if (new Set(runs.flat().map(({ digest }) => digest)).size > 1) throw new Error(`The outputs of dsys ${args} differ.`);

  const secondsOf = (own: Run[]): number[] => own.map(({ processorSeconds }) => processorSeconds);
  const row = (name: string, seconds: number[], own?: Run[]) => ({
    name,
    'processor seconds': spread(seconds),
    'our time ÷ this': ratioSpread(secondsOf(runs[0]!), seconds),
    ...(own && { 'elapsed seconds': spread(own.map(({ elapsedSeconds }) => elapsedSeconds)) }),
  });
  const rows = runs.map((own, i) => row(i === 0 ? 'this checkout' : 'baseline', secondsOf(own), own));
  if (aggregate !== undefined) {
    const querySeconds = duckdb.map(({ head }) => Number(head));
    rows.push(row('DuckDB, query alone', querySeconds), row('DuckDB in Node.js', secondsOf(duckdb), duckdb));
  }
  bench.table(title, rows);
}

writeFileSync(join(folder, 'line.txt'), 'a\n');
writeLog('log.txt', Number(flags.megabytes) * 1e6);
const BUILD = 'bloom build --expected 2000000 --keys log.txt --out log.bloom';
run(programs[0]!, BUILD);

compare('start-up: distinct of one line', 'distinct --keys line.txt', 5 * rounds);
compare(`distinct, ${flags.megabytes} MB`, 'distinct --keys log.txt', rounds, 'approx_count_distinct(line)');
// Both track about 1,000 lines: DuckDB tracks three times as many as it returns (MONITORED_VALUES_RATIO in its source).
compare(`top, ${flags.megabytes} MB`, 'top -n 333 --keys log.txt', rounds, 'approx_top_k(line,333)');
compare(`bloom build, ${flags.megabytes} MB`, BUILD, rounds);
compare(`bloom filter, ${flags.megabytes} MB, every line printed`, 'bloom filter log.bloom --keys log.txt', rounds);
bench.end();
