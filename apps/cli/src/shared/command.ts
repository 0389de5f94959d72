import { type Command, InvalidArgumentError, Option } from 'commander';
import type { Context } from './context.js';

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
  for (const option of spec.options) {
    command.addOption(option);
    // Warn if a file or name option is repeated, because only the last value is used. List and number options have
    // their own parsers and are not checked here.
    if (option.required && option.parseArg === undefined) {
      let times = 0;
      command.on(`option:${option.name()}`, () => {
        if (++times === 2) context.note(`${option.long} is given more than once: the last one counts`);
      });
    }
  }

  spec.addFlags?.(command, context);
  command.option('--json', spec.json);
  command.addHelpText('after', examplesText(spec.examples));
  command.showHelpAfterError(`      See ${path} --help.`);
  command.action(async (...args: unknown[]) => {
    // The arguments are the operands, each a value or a list, then the options and the command itself.
    const operands = args.slice(0, -2).flat() as string[];
    outcome.exitCode = await spec.run(context, command.opts(), operands);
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

/** An option that takes a list: separated by commas, or given several times. */
export function listOption(flags: string, description: string): Option {
  return new Option(flags, description).argParser((text: string, before: readonly string[] | undefined): string[] => {
    const items = text.split(',').map((item) => item.trim());
    if (items.includes('')) {
      throw new InvalidArgumentError('The list has an empty item: write a,b without spaces or a comma at the end.');
    }
    return [...(before ?? []), ...items];
  });
}

/** Puts options under a heading of their own in the help. */
export function grouped(heading: string, options: readonly Option[]): Option[] {
  return options.map((option) => option.helpGroup(heading));
}
