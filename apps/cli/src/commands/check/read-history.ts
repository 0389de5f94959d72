import { type HistoryEvent, parseEvent } from '@dsys/check';
import { inputError } from '../../shared/exit.js';
import { LineReader } from '../../shared/lines.js';
import type { Source } from '../../shared/source.js';

const MAX_BYTES = 512 * 2 ** 20;
/** A client's value may be long, but an endless line must not fill the memory. */
const MAX_LINE_BYTES = 64 * 2 ** 20;

/**
 * Reads the events of a file, one a line. It doesn't keep the text, which would double the memory of a long history.
 * Throws `HistoryError` with the line, and an input error for the file itself.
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
    `${source.name}: there is no event in it`,
    'Was the history written at all? Without events, there is nothing to check.',
  );
}
