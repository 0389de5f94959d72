import {
  casRegister,
  HistoryError,
  ISOLATION_LEVELS,
  type IsolationLevel,
  keyValue,
  lock,
  type Model,
  ModelError,
  queue,
  register,
  set,
} from '@dsys/check';
import { type FileEvent, htmlPage, placeOfEvent, type Section } from '@dsys/drawing';
import { type Command, Option } from 'commander';
import { type CommandSpec, integerOption, makeCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { checkOutput } from '../../shared/file.ts';
import { htmlOption, writeHtml } from '../../shared/html.ts';
import { showText } from '../../shared/key.ts';
import { Source } from '../../shared/source.ts';
import { count } from '../../shared/table.ts';
import { reportLinearizability } from './linearizability.ts';
import { isJson, readHistory } from './read-history.ts';
import type { Report } from './report.ts';
import { reportIsolation } from './transactions.ts';

interface Options {
  readonly model: string;
  readonly level?: IsolationLevel;
  readonly initial?: string;
  readonly independent?: boolean;
  readonly steps?: number;
  readonly explainSteps?: number;
  readonly html?: string;
}

// biome-ignore lint/suspicious/noExplicitAny: each model has its own state type, which is not inspected here.
const MODELS: Readonly<Record<string, Model<any>>> = {
  register,
  'cas-register': casRegister,
  kv: keyValue,
  queue,
  set,
  lock,
};
const LIST_APPEND = 'list-append';
const MODEL_NAMES = [...Object.keys(MODELS), LIST_APPEND];
const REGISTERS = ['register', 'cas-register', 'kv'];

const DEFAULT_STEPS = 50_000_000;
/** Runs for at most about a second. Most counterexamples are found within a few thousand steps. */
const EXPLAIN_STEPS = 100_000;
/** Exit code for an undecided history. 1 means a violation, and 3 means an invalid file. */
const UNKNOWN = 2;

/** `dsys check`: the tool of `@dsys/check`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  makeCommand(family, checkCommand, context, outcome);
}

const checkCommand: CommandSpec<Options> = {
  name: 'check',
  summary: 'check histories for linearizability or isolation',
  description:
    'Checks whether each history is linearizable, with each key as an independent object. With --model list-append, ' +
    'it checks transactions against an isolation level instead. A history is Jepsen’s EDN or JSON, or has one JSON event ' +
    'per line: { process, type: invoke|ok|fail|info, f, key, value }. Nemesis events are ignored. For a violation, ' +
    'it prints a counterexample. Exit code: 0 valid, 1 violation, 2 undecided, 3 unreadable input. With several ' +
    'files, the highest code is returned.',
  operands: [['<files...>', 'histories; - for stdin']],
  options: [
    new Option('--model <name>', 'the model to check against').choices(MODEL_NAMES).default('kv'),
    new Option('--level <name>', 'the isolation level for list-append (default strict-serializable)').choices(
      ISOLATION_LEVELS,
    ),
    new Option('--initial <value>', 'the initial value of every key, as JSON or a plain string (default null)'),
    new Option('--independent', 'read values as the [key value] pairs of jepsen.independent (default: detected)'),
    new Option('--no-independent', 'never read values as [key value] pairs'),
    integerOption(
      '--steps <n>',
      `maximum number of search steps per file (default ${count(DEFAULT_STEPS)})`,
      1,
      Number.MAX_SAFE_INTEGER,
    ),
    integerOption(
      '--explain-steps <n>',
      `maximum number of steps for minimizing a counterexample; 0 disables it (default ${count(EXPLAIN_STEPS)})`,
      0,
      Number.MAX_SAFE_INTEGER,
    ),
    htmlOption('write a self-contained HTML file that shows the linearization points or the counterexample'),
  ],
  json: 'one JSON object per file: kind "dsys-check-verdict"',
  examples: [
    ['dsys check history.ndjson', 'is this key-value store’s history linearizable?'],
    ['dsys check --model cas-register runs/1.ndjson runs/2.ndjson', 'check histories of compare-and-set registers'],
    ['dsys check --model list-append --level snapshot-isolation history.edn', 'find isolation anomalies'],
    ['dsys check --html verdict.html history.ndjson', 'draw the verdict into an HTML file'],
    ['dsys check --model queue --json history.ndjson', 'print the verdict and counterexample as JSON'],
  ],
  async run(context, options, files) {
    const { model, html, json = false } = options;
    checkOptions(options);
    await checkOutput(html, files);

    let worst: number = EXIT.ok;
    const sections: Section[] = [];
    for (const path of files) {
      const source = new Source(context, path);
      const report = await context.unlessRefused(() => checkFile(context, source, options));
      if (typeof report === 'number') {
        worst = Math.max(worst, report);
        continue;
      }

      if (!json) await context.write(report.headline);
      const details = report.explain();
      if (html !== undefined) sections.push(...details.sections());
      worst = Math.max(worst, { ok: EXIT.ok, illegal: EXIT.finding, unknown: UNKNOWN }[report.verdict]);

      if (json) {
        await context.writeJson({ kind: 'dsys-check-verdict', version: 1, file: source.name, model, ...details.json });
      } else if (details.text !== '') {
        await context.write(details.text);
      }
    }

    if (html !== undefined && sections.length > 0) {
      await writeHtml(context, html, htmlPage({ title: `dsys check, model ${model}`, sections }));
    }
    return worst;
  },
};

function checkOptions({ model, level, initial, independent }: Options): void {
  if (level !== undefined && model !== LIST_APPEND) {
    throw usageError(`--level does not apply to the model ${model}`, `Add --model ${LIST_APPEND}.`);
  }
  if (initial !== undefined && !REGISTERS.includes(model)) {
    throw usageError(`--initial does not apply to the model ${model}`, `It applies to ${REGISTERS.join(', ')}.`);
  }
  if (independent === true && model === LIST_APPEND) {
    throw usageError(`--independent does not apply to the model ${model}`, 'Remove it: transactions span keys.');
  }
}

async function checkFile(context: Context, source: Source, options: Options): Promise<Report> {
  const { level = 'strict-serializable', independent, steps = DEFAULT_STEPS, explainSteps = EXPLAIN_STEPS } = options;
  const { name } = source;
  const hasTransactions = options.model === LIST_APPEND;
  let history: readonly FileEvent[] = [];

  async function check(events: readonly FileEvent[]): Promise<Report> {
    history = events;
    if (hasTransactions) return reportIsolation(context, name, history, { level, steps });
    return reportLinearizability(context, name, history, { model: modelOf(options), steps, explainSteps });
  }

  try {
    const { listed, byTime } = await readHistory(context, source, { hasTransactions, independent });
    const report = await check(listed);
    if (byTime === undefined) return report;

    if (report.verdict !== 'ok') {
      context.note(`${name}: the events are not in order of time, and were checked in the order of the file`);
      return report;
    }

    const other = await check(byTime);
    if (other.verdict === 'illegal') {
      throw inputError(
        `${name}: the history is valid in the order of the file, but has a violation in the order of its times`,
        'Sort the events by time. If the times come from different clocks, remove them.',
      );
    }

    return other.verdict === 'ok' ? report : other;
  } catch (error) {
    if (error instanceof HistoryError) {
      throw inputError(
        `${name}: ${oneLine(withLineNumbers(error.message, history))}`,
        'A history lists events in order of time, as JSON or EDN. See dsys check --help.',
      );
    }
    if (error instanceof ModelError) {
      throw inputError(
        `${name}: ${placeOfEvent(history, error.operation.start)}: ${oneLine(error.message)}`,
        `Check --model. The available models are ${MODEL_NAMES.join(', ')}.`,
      );
    }
    throw error;
  }
}

function modelOf({ model, initial }: Options): Model<unknown> {
  if (initial === undefined) return MODELS[model]!;
  return { ...MODELS[model]!, init: isJson(initial) ? JSON.parse(initial) : initial };
}

/** Adds the line to each event index in a message. Indexes do not count comments and nemesis events. */
const withLineNumbers = (message: string, history: readonly FileEvent[]): string =>
  message.replace(/(?<=^| at )event (\d+)/g, (text, index: string) => {
    const event = history[Number(index)];
    return event === undefined ? text : `${text} (line ${event.line})`;
  });

/** Escapes line breaks. A message quotes the history, whose text must not pose as a line of our output. */
const oneLine = (message: string): string => showText(message, 1_000);
