/** `npm run sim`, with its I/O as an argument. */
import { Command, CommanderError } from 'commander';
import { BadInput, EXIT } from './bad-input.ts';
import { runBatch } from './batch.ts';
import { bundle } from './bundle.ts';
import type { Io } from './io.ts';
import { replayRun, runSeed } from './one-run.ts';
import { type Given, optionsFrom } from './options.ts';
import { JobError } from './pool.ts';
import { findSystems, systemPlace } from './systems.ts';
import { writeTable } from './table.ts';

/** Runs it with these arguments. The exit code; never throws for what the caller did wrong. */
export async function main(argv: readonly string[], io: Io): Promise<number> {
  try {
    const program = programFor(io);
    await program.parseAsync(argv, { from: 'user' });
    return await perform(io, program.args, program.opts<Given>());
  } catch (error) {
    if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.held : EXIT.badInput;
    if (isBadInput(error)) {
      io.stderr.write(`sim: ${error.message}\n`);
      return EXIT.badInput;
    }
    if (error instanceof JobError) {
      io.stderr.write(`sim: the system threw where nothing may: ${error.message}\n`);
      return EXIT.broken;
    }
    throw error;
  }
}

/** Also recognizes errors from a bundle, which has a separate copy of the class. */
const isBadInput = (error: unknown): error is BadInput =>
  error instanceof BadInput || ['bad-input', 'bad-option'].includes((error as { code?: string } | null)?.code ?? '');

async function perform(io: Io, names: readonly string[], given: Given): Promise<number> {
  const places = findSystems(io.root);
  if (given.list === true) {
    io.stdout.write(
      given.json === true
        ? `${JSON.stringify(places)}\n`
        : places.map(({ name, file }) => `${name.padEnd(20)} ${file}\n`).join(''),
    );
    return EXIT.held;
  }

  const options = optionsFrom(given);
  const [name] = names;
  if (options.table) {
    return await writeTable(io, names.length === 0 ? places : names.map((each) => systemPlace(places, each)), options);
  }
  if (name === undefined) throw new BadInput(`which system? There are ${places.map((each) => each.name).join(', ')}`);
  if (names.length > 1) throw new BadInput('several systems at once only with --table');

  const place = systemPlace(places, name);
  using loaded = await bundle(io.root, place);
  if (options.variant !== null && !loaded.engine.variants.includes(options.variant)) {
    throw new BadInput(
      `${name} has no variant ${JSON.stringify(options.variant)}; it has ${loaded.engine.variants.join(', ') || 'none'}`,
    );
  }
  if (options.replay !== null) return await replayRun(io, loaded, options);
  if (options.seed !== null) return await runSeed(io, place, loaded, options);
  return await runBatch(io, place, loaded, options);
}

function programFor({ stdout, stderr }: Io): Command {
  return new Command('npm run sim --')
    .description('Runs seeded simulations of a protocol and reports violations.')
    .argument('[names...]', 'the system: a package with sim/system.ts, or an example (--list); several with --table')
    .option('--seeds <n>', 'number of seeds (default 20)')
    .option('--for <time>', 'run for this duration: 90s, 10m, 2h')
    .option('--from <n>', 'the first seed (default 1)')
    .option('--seed <n>', 'run only this seed')
    .option('--trace', 'with --seed or --replay: print one line per event')
    .option('--clocks', 'with --trace: also print vector clocks')
    .option('--replay <file>', 'replay a saved run')
    .option('--variant <name>', 'a variant with an injected bug')
    .option('--profile <name>', 'harsh or mild (default: chosen by the seed)')
    .option('--operations <n>', 'operations that are acknowledged before faults end')
    .option('--twice', 'run each seed twice to check determinism')
    .option('--keep-going', 'do not stop at the first failing seed')
    .option('--no-shrink', 'only report a failing seed, without shrinking or saving it')
    .option('--workers <n>', 'threads (default: one per core)')
    .option('--table', 'count the seeds that detect each injected bug, by profile and fault kind')
    .option('--out <file>', 'with --table: write the table to this file')
    .option('--list', 'list the systems')
    .option('--json', 'one object on stdout, for programs')
    .helpOption('-h, --help', 'this text')
    .exitOverride()
    .configureOutput({ writeOut: (text) => stdout.write(text), writeErr: (text) => stderr.write(text) })
    .addHelpText(
      'after',
      `
A seed is conclusive if it has 1,000 acknowledged operations and three kinds of fault. A failing run is shrunk, printed as a
test, and saved in .sim/.

Exit codes: 0 passed, 1 an invariant was violated, 2 inconclusive (no seed was conclusive, or a coverage assertion was
never hit), 3 invalid input, 130 interrupted.

  npm run sim -- ping-counter --seeds 100
  npm run sim -- ping-counter --seed 7 --trace | less`,
    );
}
