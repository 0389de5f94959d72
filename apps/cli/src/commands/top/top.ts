import { type SpaceSaving, TopK } from '@dsys/cms';
import type { Command } from 'commander';
import { type CommandSpec, integerOption, makeCommand, type Outcome } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT, inputError, usageError } from '../../shared/exit.ts';
import { checkOutput } from '../../shared/file.ts';
import { type KeyType, type KeyValue, keyJson, showKey } from '../../shared/key.ts';
import { type KeysRead, keyOptions, type LinesJson, linesJson, openKeys, skippedLinesText } from '../../shared/keys.ts';
import { outOption, readSketch, writeSketch } from '../../shared/sketch-file.ts';
import { count, percent, plural, table } from '../../shared/table.ts';
import { countLines, MAX_WATCHED_BYTES } from './count-lines.ts';

interface Options {
  readonly keys?: string | undefined;
  readonly keyType: KeyType;
  readonly sizes?: true;
  readonly number: number;
  readonly capacity?: number;
  readonly out?: string;
}

/** `dsys top`: counts with `@dsys/cms`. */
export function addTo(family: Command, context: Context, outcome: Outcome): void {
  makeCommand(family, topCommand, context, outcome);
}

const DEFAULT_CAPACITY = 1000;

const topCommand: CommandSpec<Options> = {
  name: 'top',
  summary: 'list the most frequent lines',
  description:
    'Lists the most frequent lines in bounded memory (SpaceSaving). It tracks --capacity lines, which include every line whose share ' +
    'is above 1 / capacity. Counts are never underestimated, and the "at least" column gives a lower ' +
    'bound. Sketches from other machines or days can be merged, if they have the same --key-type.',
  operands: [['[sketches...]', 'files written with --out, to merge with each other and with the input']],
  options: [
    integerOption('-n, --number <n>', 'how many lines to list', 1, 1_000_000).default(10),
    integerOption(
      '--capacity <lines>',
      `number of lines to track (default ${count(DEFAULT_CAPACITY)}, or the capacity of the sketches)`,
      1,
      4_194_304,
    ),
    ...keyOptions(),
    outOption(),
  ],
  json: 'one JSON object: kind "dsys-top"',
  examples: [
    ['cut -d" " -f7 access.log | dsys top', 'the ten most requested pages'],
    ['cut -f1,5 sizes.tsv | dsys top --sizes -n 3', 'the keys with most bytes: lines are KEY<TAB>BYTES'],
    ['cut -d" " -f7 access.log | dsys top --out web-1.top', 'also save the sketch'],
    ['dsys top web-1.top web-2.top --json', 'merge two machines'],
  ],
  async run(context, options, operands) {
    await checkOutput(options.out, [options.keys]);
    const onlyCounts = options.out === undefined && operands.length === 0;
    const source = await openKeys(context, options, { onlyCounts });
    if (source === undefined && operands.length === 0) {
      throw usageError(
        'there is nothing to count',
        'Pipe lines to stdin, pass a file with --keys, or pass sketches to merge.',
      );
    }

    const sketches: SpaceSaving[] = [];
    for (const path of operands) sketches.push(await readTop(context, path, sketches[0]?.capacity ?? options.capacity));
    const capacity = sketches[0]?.capacity ?? options.capacity ?? DEFAULT_CAPACITY;
    const top = TopK.spaceSaving({ capacity });
    const { read, longLines = 0 } = source === undefined ? {} : await countLines(top, source);
    for (const other of sketches) top.merge(other);
    if (options.out !== undefined) await writeSketch(options.out, top.toBytes());

    const report = reportOf(top, options.number, { read, longLines }, operands.length);
    if (options.json) {
      await context.writeJson(report);
    } else {
      await context.write(textOf(context, report, options));
    }

    return EXIT.ok;
  },
};

async function readTop(context: Context, path: string, capacity: number | undefined): Promise<SpaceSaving> {
  const top = await readSketch(context, path, 'dsys top', (bytes) => TopK.fromBytes(bytes));
  if (top.algorithm !== 'space-saving') {
    throw inputError(
      `${path} is a list by a count-min sketch, not by SpaceSaving`,
      'dsys top can merge only files written by dsys top.',
    );
  }
  if (capacity !== undefined && top.capacity !== capacity) {
    throw inputError(
      `${path} tracks ${plural(top.capacity, 'line')}, the others track ${count(capacity)}`,
      `Only sketches with the same --capacity can be merged: rebuild them with --capacity ${Math.max(capacity, top.capacity)}.`,
    );
  }
  return top;
}

/** The output of `--json`. Fields are added, never removed or changed. */
interface Report extends LinesJson {
  readonly kind: 'dsys-top';
  readonly version: 1;
  /** Sum of all counts: lines, or bytes with `--sizes`. */
  readonly total: number;
  readonly capacity: number;
  /** Upper bound on the count of any untracked line. */
  readonly maxError: number;
  /** Number of lines skipped because they exceed 64 KiB; absent if there were none. */
  readonly longLines?: number;
  readonly sketches: number;
  readonly entries: readonly {
    readonly key: string;
    readonly keyHex?: string;
    /** The estimated count, which is never too low. */
    readonly estimate: number;
    /** Lower bound on the count. */
    readonly lower: number;
  }[];
}

function reportOf(
  top: SpaceSaving,
  n: number,
  { read, longLines }: { readonly read: KeysRead | undefined; readonly longLines: number },
  sketches: number,
): Report {
  const { total, capacity, maxError } = top;
  const entries = top.top(n).map(({ key, estimate, lower }) => ({ ...keyJson(asRead(key)), estimate, lower }));
  const lines = { ...linesJson(read), ...(longLines === 0 ? {} : { longLines }) };
  return { kind: 'dsys-top', version: 1, total, capacity, maxError, ...lines, sketches, entries };
}

/**
 * Converts a key to the form it would have in a file, because programs may have added strings and numbers to a sketch.
 */
function asRead(key: string | Uint8Array | number | bigint): KeyValue {
  if (typeof key === 'object' || typeof key === 'bigint') return key;
  return Buffer.from(String(key));
}

function textOf(context: Context, report: Report, { out, sizes }: Options): string {
  const { total, entries, maxError, longLines = 0 } = report;
  const unit = sizes ? 'bytes' : 'lines';
  const rows = entries.map(({ key, keyHex, estimate, lower }) => [
    count(estimate),
    ...(maxError > 0 ? [count(lower)] : []),
    total === 0 ? '-' : percent(estimate / total),
    showKey(Buffer.from(keyHex ?? key, keyHex === undefined ? 'utf8' : 'hex'), 120),
  ]);

  const titles = ['count', ...(maxError > 0 ? ['at least'] : []), 'share'];
  const columns = [...titles.map((title) => ({ title, align: 'right' as const })), { title: 'line' }];
  const rest =
    maxError > 0 ? `; an untracked line occurred at most ${count(maxError)} times` : '; all counts are exact';
  const written = out === undefined ? '' : `  sketch written to ${out}\n`;
  const long =
    longLines === 0
      ? ''
      : `  not counted: ${plural(longLines, 'line')} of more than ${count(MAX_WATCHED_BYTES)} bytes\n`;
  return `${table(context, columns, rows)}\n  ${count(total)} ${unit} in all${skippedLinesText(report)}${rest}\n${long}${written}`;
}
