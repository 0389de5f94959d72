/**
 * A spreadsheet's error values begin with `#`, like comments. As a comment, one would silently remove a node, or its
 * port, weight or zone.
 */
import { type Column, NO_HEAD, type Table, usedColumnsOf } from './columns.ts';
import type { ErrorCell, Fail, WrittenLine } from './lines.ts';

/** The values that ERROR.TYPE numbers (https://support.google.com/docs/answer/3238305), and two of Excel's array formulas. */
const ERROR_VALUE = /^#(?:N\/A|NAME\?|(?:NULL|DIV\/0|VALUE|REF|NUM|SPILL|CALC)!)(?=$|[\s,;|])/;

/** Returns the cell at which a line was cut off, if its comment is really an error value. */
export function errorCellOf({ text, comment = '' }: WrittenLine, separator: string | RegExp): ErrorCell | undefined {
  const [value] = ERROR_VALUE.exec(comment.trim()) ?? [];
  if (value === undefined) return undefined;

  // The text has no quotes, because a line with quotes before its `#` has no comment.
  const cells = (text + comment.slice(0, comment.indexOf('#'))).split(separator);
  return cells.at(-1)!.trim() === '' ? { value, column: cells.length - 1 } : undefined;
}

/** Throws if an error value was taken for a comment, and so hid a row, or a cell that describes a node. */
export function checkNoHiddenCells(lines: readonly WrittenLine[], { rows, head }: Table, fail: Fail): void {
  const hasHeader = head !== NO_HEAD;
  // Without a header, a list has zones only if some row shows one.
  const hasZones = hasHeader || rows.some(({ cells }) => cells.length > head.indexOf('zone'));
  const used = usedColumnsOf(head).filter((column) => column !== 'zone' || hasZones);
  const check = (where: string, { value, column }: ErrorCell): void => {
    const hidden = head.slice(column).find((name) => used.some((each) => each === name));
    if (hidden !== undefined) throw errorValueIn(hidden, where, value, fail);
  };

  for (const { where, errorCell, hasExplicitWeight } of rows) {
    if (errorCell !== undefined && !hasExplicitWeight) check(where, errorCell);
  }

  // A space and a word follow the value in a comment, and in a row only if a header has spaces between its columns.
  const mayRowHaveWords = hasHeader && rows[0]!.spacedText !== undefined;
  const start = hasHeader ? lines.findIndex(({ where }) => where === rows[0]!.where) : 0;
  for (const { where, text, comment = '' } of lines.slice(start)) {
    const line = (text + comment).trim();
    const [value] = ERROR_VALUE.exec(line) ?? [];
    if (value === undefined) continue;

    const isProse = !mayRowHaveWords && /^ +\p{L}/u.test(line.slice(value.length));
    if (!isProse) check(where, { value, column: 0 });
  }
}

/** Throws if a cell is an error value. After a quote or a comma, such a value is not taken for a comment. */
export function checkNotErrorValue(column: Column, where: string, cell: string | undefined, fail: Fail): void {
  const [value] = ERROR_VALUE.exec(cell ?? '') ?? [];
  if (value !== undefined && value === cell) throw errorValueIn(column, where, value, fail);
}

const errorValueIn = (column: Column, where: string, value: string, fail: Fail): Error =>
  fail(
    `${where}: the ${column} can't be read, because ${value} is a spreadsheet's error value`,
    'Correct the cell. If it is a comment, put a space after the #.',
  );
