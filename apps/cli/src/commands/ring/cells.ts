/** Cuts the lines of a node list into cells: at the tabs of pasted cells, at the separator of CSV, or at spaces. */
import { type CsvError, parse } from 'csv-parse/sync';
import { errorCellOf } from './error-values.ts';
import type { Fail, Row, WrittenLine } from './lines.ts';
import { LINE_HINT } from './listing.ts';
import { about } from './proxy/errors.ts';

/** Whether the cells of a line, without their quotes, are a header. */
type IsHeader = (cells: readonly string[]) => boolean;

/** The first line of a CSV file may declare its separator, as in `sep=;`. But `sep=2` is a node with its weight. */
export const isSeparatorLine = ({ text }: WrittenLine): boolean => /^"?sep=(?!\.?\d)/i.test(text);

const DECLARATION = /^("?)sep=([^"])\1$/i;

/** A tab at the end of a line has been trimmed from its text, and is kept with its comment. */
const endsWithTab = ({ comment }: WrittenLine): boolean => comment?.startsWith('\t') === true;

const declarationOf = (line: WrittenLine): string =>
  endsWithTab(line) && line.text.endsWith('=') ? `${line.text}\t` : line.text;

/** Whether a line only declares a separator. A spreadsheet may pad that row with empty cells: `sep=;,,`. */
export function isUnpaddedSeparatorLine(line: WrittenLine, lines: readonly WrittenLine[]): boolean {
  const separator = isSeparatorLine(line) ? DECLARATION.exec(declarationOf(line))?.[2] : undefined;
  if (separator === undefined) return false;

  const isPaddedWithTabs = separator !== '\t' && endsWithTab(line) && lines.some(({ text }) => text.includes('\t'));
  return !isPaddedWithTabs;
}

/** Whether the lines declare a separator, or one of them has a separator or a quote of CSV. */
export const isCsv = (lines: readonly WrittenLine[]): boolean =>
  lines.some((line, i) => /[,;"]/.test(line.text) || (i === 0 && isSeparatorLine(line)));

/** Returns the cells of each line. All lines are cut in the same way. */
export function rowsOf(lines: readonly WrittenLine[], isHeader: IsHeader, fail: Fail): Row[] {
  return pastedCells(lines, isHeader, fail) ?? (isCsv(lines) ? cellsOf(lines, fail) : wordsOf(lines));
}

/** Returns the separator that the first lines of a table declare or use, or undefined if it has spaces between cells. */
export function separatorOf(lines: readonly WrittenLine[], isHeader: IsHeader, fail: Fail): string | undefined {
  const first = lines[0]!;
  if (hasPastedHeader(lines, isHeader)) return '\t';
  return isCsv([first]) ? (declaredSeparator(first, fail) ?? defaultSeparator(first)) : undefined;
}

const defaultSeparator = (first: WrittenLine | undefined): string => (first?.text.includes(';') ? ';' : ',');

function hasPastedHeader(lines: readonly WrittenLine[], isHeader: IsHeader): boolean {
  const titles = lines[0]?.text.split('\t') ?? [];
  const names = titles.map((title) => title.replaceAll('"', '').trim());
  return isHeader(names) && !titles.includes('');
}

const wordsOf = (lines: readonly WrittenLine[]): Row[] =>
  lines.map((line) => {
    const text = line.text.replace(/^[-*]\s+/, '');
    const errorCell = errorCellOf({ ...line, text }, /\s+/);
    return { where: line.where, ...weighted(text.split(/\s+/)), spacedText: text, errorCell };
  });

/**
 * Reads cells pasted from a spreadsheet, which may be empty or contain spaces. Returns undefined unless the first line is
 * a header with single tabs between its cells.
 */
function pastedCells(lines: readonly WrittenLine[], isHeader: IsHeader, fail: Fail): Row[] | undefined {
  if (!hasPastedHeader(lines, isHeader)) return undefined;

  // A row with spaces in place of tabs was typed, not pasted.
  if (lines.slice(1).some(({ text }) => text.includes(' ') && !text.includes('\t'))) return undefined;

  const rows = cellsOf(lines, fail, '\t');

  // A row that is longer than the header uses tabs for alignment.
  return rows.some(({ cells }) => cells.length > rows[0]!.cells.length) ? undefined : rows;
}

/** Splits `a=2` into `a` and `2`. In a file, an ID may contain `=` followed by non-numeric text. */
function weighted(cells: readonly string[]): Pick<Row, 'cells' | 'hasExplicitWeight'> {
  const [, id, weight] = (cells.length === 1 && /^(.+)=([\d.]+)$/.exec(cells[0]!)) || [];
  return id === undefined ? { cells } : { cells: [id, weight!], hasExplicitWeight: true };
}

/** Returns the separator that a line declares, or undefined if it is no declaration. */
function declaredSeparator(line: WrittenLine, fail: Fail): string | undefined {
  if (!isSeparatorLine(line)) return undefined;

  const separator = DECLARATION.exec(declarationOf(line))?.[2];
  if (separator !== undefined) return separator;
  throw fail(about(line, 'does not declare one character as the separator'), 'Correct or remove this line.');
}

/**
 * Parses CSV rows. Unless the first line declares the separator, it is a comma, or a semicolon as written by spreadsheets in
 * locales with a decimal comma.
 */
function cellsOf(lines: readonly WrittenLine[], fail: Fail, knownDelimiter?: string): Row[] {
  const separator = declaredSeparator(lines[0]!, fail);
  const written = separator === undefined ? lines : lines.slice(1);
  const delimiter = knownDelimiter ?? separator ?? defaultSeparator(written[0]);
  // Between tabs, an indentation is an empty cell.
  const body =
    delimiter === '\t' ? written.map((line) => ({ ...line, text: (line.indent ?? '') + line.text })) : written;

  let records: readonly { readonly record: readonly string[]; readonly info: { readonly lines: number } }[];
  try {
    // The parser would count a carriage return as a line.
    records = parse(body.map(({ text }) => text.replaceAll('\r', ' ')).join('\n'), {
      delimiter,
      info: true,
      record_delimiter: '\n',
      relax_column_count: true,
      skip_records_with_empty_values: true,
      trim: delimiter !== '\t',
    }) as unknown as typeof records;
  } catch (error) {
    const { message, lines: at } = error as CsvError & { readonly lines?: number };
    throw fail(`${(body[(at ?? 1) - 1] ?? body[0]!).where}: ${message}`, LINE_HINT);
  }

  return records.map(({ record, info }) => {
    // A quoted cell may have several lines. The error then names the last one.
    const cells = record
      .slice(0, record.findLastIndex((cell) => cell !== '') + 1)
      .map((cell) => (delimiter === '\t' ? cell.trim() : cell));
    const line = body[info.lines - 1]!;
    const errorCell = errorCellOf(line, delimiter);
    return { where: line.where, ...weighted(cells), hasDecimalComma: delimiter !== ',', errorCell };
  });
}
