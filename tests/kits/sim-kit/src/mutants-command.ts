/** `npm run mutants`, with its I/O as an argument. */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { resolve } from 'node:path';
import { Command, CommanderError } from 'commander';
import { BadInput, EXIT } from './bad-input.ts';
import type { Io } from './io.ts';
import { type Control, checkPlaces, control, type Kill, killBySeeds, type Row, readRows } from './mutants.ts';
import { isKilled, linesOf, NOTHING, page, readPage, sharesOf } from './mutation-report.ts';
import { count } from './options.ts';
import { startProgress } from './progress.ts';
import { findSystems } from './systems.ts';

interface Given {
  readonly only?: string;
  readonly survivors?: boolean;
  readonly seconds?: string;
  readonly workers?: string;
  readonly out?: string;
  readonly json?: boolean;
}

/** The share of detectable mutants that simulation must detect. */
const MIN_DETECTED_SHARE = 0.95;

/** Runs it with these arguments. The exit code; never throws for what the caller did wrong. */
export async function mutantsCommand(argv: readonly string[], io: Io): Promise<number> {
  const program = programFor(io);
  try {
    await program.parseAsync(argv, { from: 'user' });
    return await perform(io, program.args[0]!, program.opts<Given>());
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.held : EXIT.badInput;
    if (!(error instanceof BadInput)) throw error;
    io.stderr.write(`mutants: ${error.message}\n`);
    return EXIT.badInput;
  }
}

async function perform(io: Io, name: string, given: Given): Promise<number> {
  const seconds = count('--seconds', given.seconds, 1) ?? 60;
  const workers = count('--workers', given.workers, 1) ?? availableParallelism();
  const all = await readRows(io.root, name);
  const out = given.out === undefined ? null : resolve(io.cwd, given.out);
  const before = out === null || !existsSync(out) ? NOTHING : readPage(readFileSync(out, 'utf8'));
  if (given.survivors === true && before === NOTHING) {
    throw new BadInput('--survivors needs an earlier report; name it with --out');
  }

  const named = given.only === undefined ? all : given.only.split(',').map((id) => rowOf(all, id));
  const rows = given.survivors === true ? named.filter((row) => !isKilled(before.get(row.id))) : named;
  checkPlaces(io.root, name, rows);

  const places = findSystems(io.root).filter(({ file }) => file.startsWith(`packages/${name}/sim/`));
  if (places.length === 0) throw new BadInput(`packages/${name} has no system in sim/`);

  const options = { root: io.root, name, places, ms: 1_000 * seconds, workers };
  const tried = rows.filter(({ unshowable }) => unshowable === undefined);
  const progress = startProgress(io, tried.length + 1, 'mutants');
  const kills: Kill[] = [];
  let right: Control;
  const lines = () => linesOf(given.out === undefined ? named : all, before, kills);
  const write = () => out !== null && writeFileSync(out, page(name, lines(), right));

  try {
    right = await control(io, options);
    for (const row of tried) {
      if (io.signal.aborted) break;
      const kill = await killBySeeds(io, row, right, options);
      if (kill.found === null && io.signal.aborted) break; // It had less than its time.
      kills.push(kill);
      progress.update(kills.length, `${row.id} ${kill.found === null ? 'survived' : 'detected'}`);
      if (given.json !== true) write(); // Whatever ends a run of hours, what it has found is there.
    }
  } finally {
    progress.stop();
  }

  if (given.json === true) {
    const { coverage: _, ...control } = right;
    const text = `${JSON.stringify({ package: name, seconds, workers, control, kills })}\n`;
    if (out === null) {
      io.stdout.write(text);
    } else {
      writeFileSync(out, text);
    }
  } else if (out === null) {
    io.stdout.write(page(name, lines(), right));
  } else {
    write();
  }

  if (io.signal.aborted) return EXIT.interrupted;

  if (right.found !== null) {
    io.stderr.write(`Without a mutant, seed ${right.found.seed} of ${right.found.system} fails: ${right.found.what}\n`);
  }

  const { fell, survived } = sharesOf(lines());
  return right.found === null && fell >= MIN_DETECTED_SHARE * (fell + survived) ? EXIT.held : EXIT.broken;
}

function rowOf(rows: readonly Row[], id: string): Row {
  const row = rows.find((each) => each.id === id);
  if (row === undefined) {
    throw new BadInput(`unknown mutant ${id}; the IDs are ${rows.map((each) => each.id).join(' ')}`);
  }
  return row;
}

function programFor({ stdout, stderr }: Io): Command {
  return new Command('npm run mutants --')
    .description('Injects each of a package’s mutants and measures how long randomized simulation takes to detect it.')
    .argument('<name>', 'the package: one with test/mutants.ts and systems in sim/')
    .option('--only <ids>', 'only these mutants, such as R2,R17a')
    .option('--survivors', 'only mutants that the report in --out does not list as detected')
    .option('--seconds <n>', 'processor time per thread and mutant, for all systems together (default 60)')
    .option('--workers <n>', 'threads (default: one per core)')
    .option('--out <file>', 'write the report to this file, keeping the rows of mutants that were not run')
    .option('--json', 'one object, for programs')
    .helpOption('-h, --help', 'this text')
    .exitOverride()
    .configureOutput({ writeOut: (text) => stdout.write(text), writeErr: (text) => stderr.write(text) })
    .addHelpText(
      'after',
      `
Exit codes: 0 no violation without a mutant and at least 95 % of detectable mutants detected, 1 otherwise, 3 invalid input,
130 interrupted (partial results are written).

  npm run mutants -- raft --only R3,R17 --seconds 20
  npm run mutants -- raft --out report.md
  npm run mutants -- raft --out report.md --survivors      resumes from that report`,
    );
}
