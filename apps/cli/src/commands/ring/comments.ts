/**
 * Refuses a `#` in a table with a header if it may be part of a cell. As a comment, it would silently remove a node, or
 * change its ID, port, weight or zone.
 *
 *     id,location,weight       a,rack #3,2         the weight would be lost
 *     rack,id                  #3,a                the node would be lost
 *     #,id,weight                                  the header would be lost
 *
 * A comment stays one if it could not be such a cell, as in `# the old servers`, or in `a,2 # old` below `id,weight`.
 */
import { showText } from '../../shared/key.ts';
import { isSeparatorLine, separatorOf } from './cells.ts';
import {
  type Column,
  columnsOf,
  type Head,
  idColumnOf,
  isColumn,
  isPastedHeader,
  type NamesOf,
  usedColumnsOf,
} from './columns.ts';
import { checkNotErrorValue } from './error-values.ts';
import type { Fail, WrittenLine } from './lines.ts';

const SPACES = /\s+/;
const DELIMITERS = /[,;\t]/;

const HINT =
  'If it is in a cell, put quotes around the cell, with commas or single tabs between the columns. ' +
  'Write a comment on its own line, with a space after the #, and without separators.';

/**
 * Throws if a comment in a table with a header may be data.
 *
 * @param all - All lines of the text.
 * @param list - The lines of the list itself, without titles, headings and lines that are only a comment.
 */
export function checkComments(
  all: readonly WrittenLine[],
  list: readonly WrittenLine[],
  namesOf: NamesOf,
  fail: Fail,
): void {
  const first = list.find((line) => !isSeparatorLine(line));
  if (first === undefined) return;

  const separator = separatorOf(list, (cells) => isPastedHeader(cells, namesOf), fail) ?? SPACES;
  const start = all.findIndex(({ where }) => where === first.where);
  const names = namesOf(split(first.text, separator));
  const head = columnsOf(names);

  // If the list seems to have no header, a `#` may have hidden one in a line above it.
  for (const line of head.length < 2 ? all.slice(0, start + 1) : [first]) {
    const title = hiddenTitleOf(line, names, {
      rows: list,
      separator: head.length < 2 ? DELIMITERS : separator,
      namesOf,
    });
    if (title !== undefined) throw ambiguous(line, title, 'hide the names of columns', fail);
  }
  if (head.length < 2) return;

  let isInQuotes = false;
  for (const line of all.slice(start + 1)) {
    // Within a quoted cell of several lines, a comment only shortens a note, unless it hides the closing quote.
    const isNote = isInQuotes && !wholeText(line).includes('"');
    if (!line.text.startsWith('#') && line.text.split('"').length % 2 === 0) isInQuotes = !isInQuotes;

    const hidden = isNote ? undefined : hiddenCellOf(line, head, separator);
    if (hidden === undefined) continue;

    checkNotErrorValue(hidden.column, line.where, hidden.cell, fail);
    throw ambiguous(line, hidden.cell, `hide the ${hidden.column}`, fail);
  }
}

/** The comment of a line without text includes its indentation. */
const wholeText = ({ indent = '', text, comment = '' }: WrittenLine): string =>
  text === '' ? comment : indent + text + comment;

const split = (text: string, separator: string | RegExp): string[] =>
  (separator === SPACES ? text.trim() : text.trimEnd()).split(separator).map((cell) => cell.replaceAll('"', '').trim());

const ambiguous = ({ where }: WrittenLine, cell: string, effect: string, fail: Fail): Error =>
  fail(`${where}: the # in "${showText(cell)}" may be part of a cell, or begin a comment and ${effect}`, HINT);

/** The titles with which a line is a header, and not a comment in a list without one. */
const NUMBER_TITLE = /^(?:#|.* #|# of .*)$/;

/** Returns the title with a `#`, if the whole line names more columns than `names`, and has the width of a row. */
function hiddenTitleOf(
  line: WrittenLine,
  names: readonly string[],
  { rows, separator, namesOf }: { rows: readonly WrittenLine[]; separator: string | RegExp; namesOf: NamesOf },
): string | undefined {
  const cells = split(wholeText(line), separator);
  const title = cells.find((cell) => cell.includes('#'));
  if (title === undefined || (names.length === 0 && !NUMBER_TITLE.test(title))) return undefined;
  if (namesOf(cells).filter(isColumn).length <= names.filter(isColumn).length) return undefined;

  const widthOf = (each: WrittenLine): number => split(wholeText(each), separator).filter(Boolean).length;
  return rows.some((row) => row.where !== line.where && widthOf(row) >= widthOf(line)) ? title : undefined;
}

interface HiddenCell {
  /** The first column that describes the node, and that the comment removes or shortens. */
  readonly column: Column;
  /** The cell with the `#`. */
  readonly cell: string;
}

function hiddenCellOf(line: WrittenLine, head: Head, tableSeparator: string | RegExp): HiddenCell | undefined {
  const whole = wholeText(line);
  const isWholeLine = whole.trimStart().startsWith('#');
  if (!isWholeLine && !line.comment?.includes('#')) return undefined;

  // A row was typed, not pasted, if it is longer than the header, or if its cells have no tabs between them.
  const isAligned = tableSeparator === '\t' && (split(whole, '\t').length > head.length || !whole.includes('\t'));
  const separator = isAligned ? SPACES : tableSeparator;
  const cells = split(whole, separator);
  const start = split(whole.slice(0, whole.indexOf('#') + 1), separator).length - 1;
  const cell = cells[start]!;

  // Between spaces, a `#` on its own is the only way to write a comment.
  if (separator === SPACES && cell === '#') return undefined;
  if (isWholeLine) return mayBeRow(cells, start, head) ? { column: firstUsedColumn(head), cell } : undefined;

  // `2 # old` is not a number, so only the cells after it can be data.
  const isAfterNumber = (head[start] === 'weight' || head[start] === 'port') && /^[\d.,]+\s/.test(cell);
  const used = usedColumnsOf(head);
  const from = isAfterNumber ? start + 1 : start;
  const column = head.find((name, i) => i >= from && Boolean(cells[i]) && used.includes(name!));
  return column && { column, cell };
}

const firstUsedColumn = (head: Head): Column => head.find((name) => usedColumnsOf(head).includes(name!))!;

/** Whether a line that begins with `#` has a valid ID in its place, or has several cells and no space after the `#`. */
function mayBeRow(cells: readonly string[], start: number, head: Head): boolean {
  const id = cells[head.indexOf(idColumnOf(head))] ?? '';
  const isId = /[\p{L}\p{N}]/u.test(id) && !/\s/.test(id);
  return isId || (/^#+[^#\s]/.test(cells[start]!) && cells.filter(Boolean).length > 1);
}
