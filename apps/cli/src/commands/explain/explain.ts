import { NpmFormatError } from '@dsys/bloom/npm-bloom-filters';
import type { Command } from 'commander';
import { type CommandSpec, makeCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { type CommandError, EXIT, inputError } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import { peekSource } from '../../shared/peek.ts';
import { decoded, MAX_SKETCH_BYTES } from '../../shared/sketch-file.ts';
import { Source } from '../../shared/source.ts';
import { byteSize } from '../../shared/table.ts';
import { engines } from './engines.ts';
import { envelopes } from './envelopes.ts';
import type { Explanation, Format } from './explanation.ts';

/** `dsys explain`: describes the stored structures of all packages. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  makeCommand(family, explainCommand, context, outcome);
}

/** The formats in detection order. Unambiguous formats come first. */
const FORMATS: readonly Format[] = [...envelopes, ...engines];

const explainCommand: CommandSpec<object> = {
  name: 'explain',
  summary: 'describe a serialized sketch',
  description:
    'Reads a sketch and prints its format, parameters, estimate, error bounds and supported operations. It recognizes ' +
    'the serialized structures of @dsys, Redis and PostgreSQL HyperLogLogs, RedisBloom DUMP output, sketches from Apache ' +
    'DataSketches, and Bloom filters from Parquet files, Guava and npm bloom-filters.',
  operands: [['<files...>', 'the files; - for stdin']],
  options: [],
  json: 'one JSON object per file: kind "dsys-explanation"',
  examples: [
    ['dsys explain seen.bloom', 'a file written by dsys bloom build'],
    ['redis-cli --raw GET visitors | head -c -1 | dsys explain -', 'a HyperLogLog of Redis'],
    ['dsys explain *.parquet --json', 'the Bloom filters of some files'],
  ],
  async run(context, options, operands) {
    let worst: number = EXIT.ok;
    let shown = 0;
    for (const path of operands) {
      const explained = await context.unlessRefused(() => explain(context, path));
      if (typeof explained === 'number') {
        worst = Math.max(worst, explained);
        continue;
      }

      const { name, bytes, explanation } = explained;
      if (options.json) {
        await context.writeJson({ kind: 'dsys-explanation', version: 1, file: name, bytes, ...explanation });
      } else {
        await context.write(`${shown++ > 0 ? '\n' : ''}${textOf(context, name, bytes, explanation)}`);
      }
    }
    return worst;
  },
};

interface Explained {
  readonly name: string;
  readonly bytes: number;
  readonly explanation: Explanation;
}

/** Throws an input error for an unknown format, or a damaged file. */
async function explain(context: Context, path: string): Promise<Explained> {
  const source = new Source(context, path);
  const { name } = source;
  const { head, all } = await peekSource(source.bytes(), 64);
  if (!FORMATS.some((format) => format.mayBegin?.(head) ?? format.isLike(head))) {
    // Reject a file early if it cannot be a sketch, because a device such as /dev/zero never ends.
    await all.return();
    throw unknown(name, head);
  }

  const bytes = await source.whole(all, MAX_SKETCH_BYTES);
  const format = FORMATS.find(({ isLike }) => isLike(bytes));
  if (format === undefined) throw unknown(name, head);

  return { name, bytes: bytes.length, explanation: explainAs(format, name, bytes) };
}

function explainAs(format: Format, name: string, bytes: Uint8Array): Explanation {
  try {
    const { value, hadLineEnd } = decoded(bytes, format.explain, ({ message }) =>
      inputError(
        `${name} begins like a sketch, but can't be read: ${message}`,
        'The file may be truncated, or may have been saved as text.',
      ),
    );
    return hadLineEnd ? { ...value, notes: [LINE_END, ...value.notes] } : value;
  } catch (error) {
    // The JSON has been parsed, so the file is complete.
    if (!(error instanceof NpmFormatError)) throw error;
    throw inputError(
      `${name} is a filter of npm bloom-filters, but can't be read: ${error.message}`,
      'Only the unchanged output of saveAsJSON() in versions 2 and 3 is supported.',
    );
  }
}

const LINE_END = 'The file ends in a line end, which redis-cli --raw has added: head -c -1 removes it.';

/**
 * Whether the bytes were corrupted by being saved as text: they have a UTF-16 byte order mark, or U+FFFD in place of
 * invalid UTF-8.
 */
const isCorruptedText = (head: Uint8Array): boolean =>
  (head[0] === 0xff && head[1] === 0xfe) || Buffer.from(head.subarray(0, 64)).includes('\ufffd');

function unknown(name: string, head: Uint8Array): CommandError {
  const first = Buffer.from(head.subarray(0, 8))
    .toString('hex')
    .replace(/..(?=.)/g, '$& ');
  const what = head.length === 0 ? 'the file is empty' : `the file begins ${first}`;
  if (isCorruptedText(head)) {
    return inputError(
      `${name} is not a valid sketch: a program has saved its bytes as text`,
      "PowerShell's > changes bytes before version 7.4. Write the sketch with --out, or through cmd /c.",
    );
  }

  return inputError(
    `${name} is not a known sketch format: ${what}`,
    'dsys explain --help lists the known formats. Bare registers (hash4j) and single chunks of SCANDUMP can’t be recognized.',
  );
}

/** Labels that differ from their keys in `facts`. The keys are part of the JSON output and cannot be renamed. */
const LABELS = new Map([['points a node', 'points per node']]);

function textOf(
  context: Context,
  name: string,
  bytes: number,
  { format, facts, estimate, notes }: Explanation,
): string {
  const rows = Object.entries(facts).map(([key, value]): [string, string] => [
    showText(LABELS.get(key) ?? key, 200),
    String(value),
  ]);
  if (estimate !== null) {
    const { of, value, lower, upper } = estimate;
    const band = lower === value && upper === value ? '' : `, ${number(lower)} to ${number(upper)} with 95 % certainty`;
    rows.push([of, `${number(value)}${band}`]);
  }

  const width = Math.max(...rows.map(([label]) => label.length));
  const body = rows
    .map(([label, value]) => `  ${context.dim(label.padEnd(width))}  ${showText(value, 400)}\n`)
    .join('');
  return `${context.bold(showText(name, 200))}: ${format}, ${byteSize(bytes)}\n${body}${notes.map((note) => context.wrapped(note)).join('')}`;
}

const number = (n: number): string => Math.round(n).toLocaleString('en-US');
