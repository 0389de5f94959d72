import { type HistoryEvent, parseEvent } from '@dsys/check';
import { inputError } from '../../shared/exit.js';
import { LineReader } from '../../shared/lines.js';
import type { Source } from '../../shared/source.js';

const MAX_BYTES = 512 * 2 ** 20;
/** A client's value may be long, but an endless line must not fill the memory. */
const MAX_LINE_BYTES = 64 * 2 ** 20;

/**
 * Reads a file with one event per line. The text is not retained, because it would double the memory used by a long
 * history. Throws `HistoryError` with the line number, or an input error if the file cannot be read.
 */
export async function readHistory(source: Source): Promise<HistoryEvent[]> {
  const history: HistoryEvent[] = [];
  const reader = new LineReader(source.name, MAX_LINE_BYTES, { keepsBlank: true });
  const decoder = new TextDecoder();
  let bytes = 0;
  for await (const lines of reader.read(source.text())) {
    let number = reader.lineCount - lines.length;
    for (const line of lines) {
      number++;
      bytes += line.length;
      if (line.length > 0) history.push(parseEvent(decoder.decode(line), number));
    }
    if (bytes > MAX_BYTES)
      throw inputError(
        `${source.name} has more than ${MAX_BYTES / 2 ** 20} MiB`,
        'Keys are objects of their own: write the events of some keys into a file of their own.',
      );
  }
  if (history.length > 0) return history;
  throw inputError(
    `${source.name}: the file contains no events`,
    'Check that the history was written. At least one event is required.',
  );
}
