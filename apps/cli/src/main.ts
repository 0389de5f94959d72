/**
 * The `dsys` command. It receives all its I/O as an argument, so that tests can run it in their own process.
 * `docs/decisions/0005-command-line.md` has the reasons for its dependencies, input rules and exit codes.
 */
import { readFileSync } from 'node:fs';
import { maskAddressesIn } from '@dsys/codec';
import type { BadOption } from '@dsys/hashring';
import { Command, CommanderError } from 'commander';
import { families } from './commands/families.ts';
import type { Outcome } from './shared/command.ts';
import { Context } from './shared/context.ts';
import { CommandError, EXIT, Stopped } from './shared/exit.ts';
import type { Io } from './shared/io.ts';

/**
 * Runs `dsys` with these arguments (without `node` and the script) and returns the exit code. It uses only `io` and the
 * named files, and never throws.
 */
export async function main(argv: readonly string[], io: Io): Promise<number> {
  const context = new Context(io);
  const outcome: Outcome = { exitCode: EXIT.ok };
  try {
    const program = await programFor(argv, context, outcome);
    await program.parseAsync(argv, { from: 'user' });
    await flushed(context);
    return outcome.exitCode;
  } catch (error) {
    return exitCodeOf(error, context);
  } finally {
    context.close();
  }
}

async function programFor(argv: readonly string[], context: Context, outcome: Outcome): Promise<Command> {
  const { stdout, stderr } = context.io;
  const program = new Command('dsys')
    .description('Command-line tools for distributed systems. Each command family belongs to one @dsys package.')
    .version(manifest().version, '-V, --version', 'print the version')
    .helpOption('-h, --help', 'print this help')
    .helpCommand('help [command]', 'print the help of a family: dsys help ring')
    .showHelpAfterError('      See dsys --help for all families.')
    .exitOverride()
    .configureHelp({ showGlobalOptions: false })
    .configureOutput({
      writeOut: (text) => stdout.write(text),
      writeErr: (text) => stderr.write(text),
      outputError: (text, write) =>
        write(
          maskAddressesIn(text)
            .replace(/^error: /, 'dsys: ')
            .replace('\n(Did', '\n      (Did')
            .replace(/^(.*too many arguments.*)$/m, `$1 ${ONE_WORD}`),
        ),
      getOutHelpWidth: () => stdout.columns ?? 100,
      getErrHelpWidth: () => stderr.columns ?? 100,
      getOutHasColors: () => false,
      getErrHasColors: () => false,
    })
    .addHelpText('after', FOOTER);

  for (const { name, summary, load } of families) {
    const family = program.command(name).description(summary);
    family.showHelpAfterError(`      See dsys ${name} --help for all commands.`);
    if (argv[0] === name || argv[1] === name) (await load()).addTo(family, context, outcome);
  }
  return program;
}

const ONE_WORD = 'Write a list without spaces: a,b,c. A value may also lack the name of its option.';

const FOOTER = `
Every command has --help with examples, and --json. Exit codes: 0 success, 1 a check failed, 2 usage error,
3 invalid input, 130 interrupted. Output goes to stdout, everything else to stderr; NO_COLOR is respected.
`;

/** Reads this package's manifest, which gains the field `bugs` when it is published. */
function manifest(): { readonly version: string; readonly bugs?: { readonly url: string } } {
  return JSON.parse(readFileSync(new URL('../package.json', import.meta.url), 'utf8'));
}

/** Resolves when all output has been flushed, so that the caller can exit. */
async function flushed({ io, signal }: Context): Promise<void> {
  for (const stream of [io.stdout, io.stderr]) {
    if (stream.writableLength === 0 || signal.aborted) continue;
    await new Promise<void>((resolve) => {
      stream.write('', () => resolve());
    });
  }
}

function exitCodeOf(error: unknown, context: Context): number {
  if (error instanceof CommanderError) return error.exitCode === 0 ? EXIT.ok : EXIT.usage;

  if (error instanceof CommandError) {
    context.printError(error);
    return error.exitCode;
  }

  if (isRefusal(error)) {
    context.printError(error);
    return EXIT.usage;
  }

  if (error instanceof Stopped) {
    if (context.outputClosed) return EXIT.ok;
    if (context.outputError !== undefined) {
      context.printError({
        message: `the output can't be written: ${context.outputError.message}`,
        hint: 'Free up disk space, or write to another location.',
      });
      return EXIT.badInput;
    }
    context.printError({ message: 'the command was interrupted, and its output is not complete' });
    return EXIT.interrupted;
  }

  const { stack, message } = error instanceof Error ? error : new Error(String(error));
  context.printError({
    message: `this is a bug in dsys: ${stack ?? message}`,
    hint: `Please report it, with the command line, to ${manifest().bugs?.url ?? "the repository's issue tracker"}`,
  });
  return EXIT.bug;
}

/**
 * Whether a @dsys package rejected a value, such as two rings that hash keys differently. Compares `code` and `name`,
 * because `instanceof` fails when two copies of a package are installed.
 */
function isRefusal(error: unknown): error is Error {
  return (
    error instanceof Error && ((error as Partial<BadOption>).code === 'bad-option' || REFUSALS.includes(error.name))
  );
}

/** The names of errors that our packages throw for wrong values. */
const REFUSALS: readonly string[] = ['RingError', 'BloomError', 'CountMinError', 'HllError'];
