import { HistoryReader, type ReadHistory } from '@dsys/drawing';
import { parseEDNString } from 'edn-data';
import type { Context } from '../../shared/context.ts';
import { inputError } from '../../shared/exit.ts';
import { HeapBudget } from '../../shared/heap.ts';
import { LineReader } from '../../shared/lines.ts';
import { startProgress } from '../../shared/progress.ts';
import type { Source } from '../../shared/source.ts';

const MAX_BYTES = 512 * 2 ** 20;
/** A client's value may be long, but an endless line must not fill the memory. */
const MAX_LINE_BYTES = 64 * 2 ** 20;
/** Heap per value of an event, including the checker's copy. Measured on histories of 100,000 events. */
const HEAP_BYTES_PER_VALUE = { operations: 56, transactions: 80 };

interface ReadOptions {
  readonly hasTransactions: boolean;
  /** Whether values are the pairs of `jepsen.independent`, or undefined to detect it. */
  readonly independent: boolean | undefined;
}

/** Reads a history in NDJSON, JSON or EDN. Throws `HistoryError` with the line number, or an input error. */
export async function readHistory(
  context: Context,
  source: Source,
  { hasTransactions, independent }: ReadOptions,
): Promise<ReadHistory> {
  const budget = new HeapBudget(source.name, HEAP_BYTES_PER_VALUE[hasTransactions ? 'transactions' : 'operations']);
  const reader = new HistoryReader({
    parseEdn: parseEDNString,
    independent: hasTransactions ? false : independent,
    remedyWithoutPairs: 'use --no-independent',
    prepare(json) {
      budget.addLine(json);
      return hasTransactions ? withDefaults(json) : json;
    },
  });
  await forEachLine(context, source, (text, line) => reader.add(text, line));

  const history = reader.end();
  if (history.listed.length === 0) {
    throw inputError(
      `${source.name}: the file contains no events${history.nemesisEvents > 0 ? ' from clients' : ''}`,
      'Check that the history was written. At least one event is required.',
    );
  }

  if (history.isIndependent) context.note(`${source.name}: values are read as [key value] pairs of jepsen.independent`);
  return history;
}

/** Visits the lines that are not blank. They are not retained, because that would double the memory of a long history. */
async function forEachLine(
  context: Context,
  source: Source,
  visit: (text: string, line: number) => void,
): Promise<void> {
  const reader = new LineReader(source.name, MAX_LINE_BYTES, { keepsBlank: true, content: 'utf-8' });
  const decoder = new TextDecoder();
  const progress = startProgress(context.io, { name: source.name, unit: 'lines', totalBytes: undefined });
  let bytes = 0;
  try {
    for await (const lines of reader.read(source.text())) {
      let number = reader.lineCount - lines.length;
      for (const line of lines) {
        number++;
        bytes += line.length;
        const text = decoder.decode(line);
        if (text.trim() !== '') visit(text, number);
      }

      if (bytes > MAX_BYTES) {
        throw inputError(
          `${source.name} has more than ${MAX_BYTES / 2 ** 20} MiB`,
          'Record a shorter history. Unless it has transactions, you can also split it into several files by key.',
        );
      }

      progress.update(bytes, number);
    }
  } finally {
    progress.stop();
  }
}

/** Supplies `f` and `process`, which Elle's example histories omit. If a key repeats, `JSON.parse` keeps the last. */
function withDefaults(json: string): string {
  const isComplete = json.includes('"f":') && json.includes('"process":');
  if (isComplete || !isJson(json)) return json;
  return json.replace(/^\s*\{(?=\s*")/, '{"process":0,"f":"txn",');
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}
