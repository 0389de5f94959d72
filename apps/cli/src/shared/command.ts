import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Context } from './context.ts';
import { usageError } from './exit.ts';

/** A command as data: its operands and options, its output, and examples. Every command has `--json`. */
export interface CommandSpec<Options> {
  readonly name: string;
  /** One line, for lists of commands. */
  readonly summary: string;
  /** Explains the command and its output, in a few sentences. */
  readonly description: string;
  /** Operands, as commander writes them: `[keys...]`. */
  readonly operands?: readonly (readonly [name: string, description: string])[];
  readonly options: readonly Option[];
  /** Adds flags that need more than an entry in `options`. */
  addFlags?(command: Command, context: Context): void;
  /** Describes the output of `--json`, in one line. */
  readonly json: string;
  /** Example calls, each with its purpose. A test runs them. */
  readonly examples: readonly (readonly [call: string, purpose: string])[];
  /** Runs the command and returns the exit code. */
  run(context: Context, options: Options & { readonly json?: true }, operands: readonly string[]): Promise<number>;
}

/** The exit code of the command that ran. */
export interface Outcome {
  exitCode: number;
}

/** Adds a command to its family. */
export function addCommand<Options>(
  family: Command,
  spec: CommandSpec<Options>,
  context: Context,
  outcome: Outcome,
): void {
  fill(family.command(spec.name).summary(spec.summary), `dsys ${family.name()} ${spec.name}`, spec, context, outcome);
}

/** Makes a family one command: `dsys distinct`. */
export function makeCommand<Options>(
  family: Command,
  spec: CommandSpec<Options>,
  context: Context,
  outcome: Outcome,
): void {
  fill(family, `dsys ${spec.name}`, spec, context, outcome);
}

function fill<Options>(
  command: Command,
  path: string,
  spec: CommandSpec<Options>,
  context: Context,
  outcome: Outcome,
): void {
  command.description(spec.description);
  for (const [name, description] of spec.operands ?? []) command.argument(name, description);
  for (const option of spec.options) command.addOption(option);
  spec.addFlags?.(command, context);
  for (const option of command.options) refuseRepetition(command, option);

  command.option('--json', spec.json);
  command.addHelpText('after', examplesText(spec.examples));
  command.showHelpAfterError(`      See ${path} --help.`);
  command.action(async (...args: unknown[]) => {
    // The arguments are the operands, each a value or a list, then the options and the command itself.
    const operands = args.slice(0, -2).flat() as string[];
    outcome.exitCode = await spec.run(context, command.opts(), operands);
  });
}

/** An option with several values, each of which is added to the earlier ones. */
class RepeatableOption extends Option {}

/** Commander would keep only the last value of any other option. */
function refuseRepetition(command: Command, option: Option): void {
  if (option instanceof RepeatableOption || !(option.required || option.optional)) return;

  let isGiven = false;
  command.on(`option:${option.name()}`, () => {
    if (isGiven) {
      const hint = option.name() === 'keys' ? 'To read several files, pipe them in with cat.' : 'Keep one of them.';
      throw usageError(`${option.long} is given more than once, but takes one value`, hint);
    }
    isGiven = true;
  });
}

function examplesText(examples: CommandSpec<unknown>['examples']): string {
  return `\nExamples:\n${examples.map(([call, purpose]) => `  # ${purpose}\n  ${call}\n`).join('')}`;
}

/** An option whose value is an integer min..max. */
export function integerOption(flags: string, description: string, min: number, max: number): Option {
  return new Option(flags, description).argParser((text: string): number => {
    const value = Number(text);
    if (/^\d+$/.test(text) && value >= min && value <= max) return value;
    throw new InvalidArgumentError(`The value must be an integer ${min}..${max.toLocaleString('en-US')}.`);
  });
}

/** An option whose value is a number min..max. */
export function numberOption(flags: string, description: string, min: number, max: number): Option {
  return new Option(flags, description).argParser((text: string): number => {
    const value = text.trim() === '' ? Number.NaN : Number(text);
    if (value >= min && value <= max) return value;
    throw new InvalidArgumentError(`The value must be a number ${min}..${max.toLocaleString('en-US')}.`);
  });
}

/** An option that may be given several times. `itemsOf` returns the items in one value. */
export function repeatableOption(
  flags: string,
  description: string,
  itemsOf: (text: string) => readonly string[] = (text) => [text],
): Option {
  return new RepeatableOption(flags, description).argParser((text: string, before: readonly string[] = []) => [
    ...before,
    ...itemsOf(text),
  ]);
}

/** An option that takes a list: separated by commas, or given several times. */
export function listOption(flags: string, description: string): Option {
  return repeatableOption(flags, description, (text) => {
    const items = text.split(',').map((item) => item.trim());
    if (items.includes('')) {
      throw new InvalidArgumentError('The list has an empty item: write a,b without spaces or a comma at the end.');
    }
    return items;
  });
}

/** Puts options under a heading of their own in the help. */
export function grouped(heading: string, options: readonly Option[]): Option[] {
  return options.map((option) => option.helpGroup(heading));
}
