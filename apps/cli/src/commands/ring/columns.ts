/**
 * Recognizes the header of a table of nodes, and names its columns. A header has plain names, such as `host`, or other
 * spellings of them, such as `IP address`.
 */
import { showText } from '../../shared/key.ts';
import type { Fail, Row, WrittenLine } from './lines.ts';
import { misspelt } from './misspellings.ts';

export type Column = 'id' | 'name' | 'host' | 'port' | 'weight' | 'zone';
/** The meaning of each column, from left to right. A column with an unknown name has none. */
export type Head = readonly (Column | undefined)[];

/** The columns of a list without a header. */
export const NO_HEAD: Head = ['id', 'weight', 'zone'];

/** The column names that are known. Other columns are ignored. */
export const COLUMNS: Readonly<Record<string, Column>> = {
  id: 'id',
  node: 'id',
  server: 'id',
  name: 'name',
  host: 'host',
  hostname: 'host',
  address: 'host',
  port: 'port',
  weight: 'weight',
  zone: 'zone',
};

export const isColumn = (cell: string): boolean => Object.hasOwn(COLUMNS, cell.toLowerCase());
export const canBeNode = ([id = '', weight = '']: readonly string[]): boolean =>
  /^\S+$/.test(id) && !Number.isNaN(+weight);

/** A digit is usual in an ID, and rare in a title, apart from "IPv4" and "IPv6". */
export const hasDigit = (cells: readonly string[]): boolean => /(?<!ipv)\d/i.test(cells.join());

/** Returns the lowercase column names of a header, and none for any other row. */
export type NamesOf = (cells: readonly string[]) => readonly string[];

/** A header names a column that identifies the nodes, and has no number. */
const plainNames: NamesOf = (cells) => {
  const names = cells.map((cell) => cell.toLowerCase());
  const hasId = names.some((name) => ['id', 'name', 'host'].includes(COLUMNS[name] ?? ''));
  return hasId && names.every((name) => name === '' || Number.isNaN(Number(name))) ? names : [];
};

const SPELLINGS = { id: /^nodeid$/i, name: /^(?:server|node)name$/i, host: /^(?:hostname|ip|ipaddr|ipaddress)$/i };
const respell = (cell: string): string =>
  Object.entries(SPELLINGS).find(([, spelling]) => spelling.test(cell.replace(/[ _-]/, '')))?.[0] ?? cell;

/** Whether a cell names a column that can identify the nodes, in any spelling. */
export const isIdTitle = (cell: string): boolean => plainNames([respell(cell)]).length > 0;

/** Also accepts names such as "IP address". */
const respelledNames: NamesOf = (cells) =>
  plainNames(plainNames(cells).length > 0 || canBeNode(cells) ? cells : cells.map(respell));

/** Other spellings apply only without a plain header. A line with a digit, such as "web1,server", is a row. */
export function spellingOf(lines: readonly WrittenLine[]): NamesOf {
  const hasPlainHeader = lines.some((line) => !/\d/.test(line.text) && countColumns(line, plainNames) > 0);
  return hasPlainHeader ? plainNames : respelledNames;
}

/** Returns the number of known columns that a line names, or 0 if it cannot be a header. */
export function countColumns({ text }: WrittenLine, namesOf: NamesOf): number {
  const isDelimited = /[,;\t]/.test(text);
  const cells = text.split(isDelimited ? /[,;\t]/ : / +/).flatMap((cell) => cell.replaceAll('"', '').trim() || []);
  const known = namesOf(cells).filter(isColumn);
  // Between spaces, one known name is not enough, because a title may have the word "server".
  return (isDelimited ? cells : known).length > 1 ? known.length : 0;
}

/** Whether cells between tabs are a header: several, of which one has a known name, or one name of two words. */
export const isPastedHeader = (cells: readonly string[], namesOf: NamesOf): boolean =>
  cells.some(isColumn) ? cells.length > 1 : namesOf(cells).length > 0;

/** Returns the columns if this row names them; undefined if it is a node. */
export function headOf({ where, cells }: Row, names: readonly string[], fail: Fail): Head | undefined {
  if (names.length === 0) return undefined;
  if (cells.length === 1) {
    throw fail(
      `${where}: "${showText(cells[0]!)}" may be the title of the column, or a node`,
      `Put # before a title; a node of this name is written as JSON: [${JSON.stringify(cells[0])}].`,
    );
  }

  const misspelling = misspelt(names);
  if (misspelling !== undefined) {
    throw fail(
      `${where}: there is no column "${showText(misspelling.written)}"`,
      `Did you mean ${misspelling.intended}?`,
    );
  }

  checkNoneIgnored({ where, cells }, names, fail);
  return columnsOf(names);
}

/** Returns the meaning of each of a header's lowercase names. */
export function columnsOf(names: readonly string[]): Head {
  const columns = names.map((name) => (isColumn(name) ? COLUMNS[name] : undefined));
  return withHostForPort(columns, names);
}

/** Throws if a column that affects the ring is missing, and a title such as "Weight (GB)" mentions it. */
function checkNoneIgnored({ where, cells }: Row, names: readonly string[], fail: Fail): void {
  // A column called `id` is the whole ID, so a port would not matter.
  const relevant = names.includes('id') ? ['weight', 'zone'] : ['weight', 'zone', 'port'];
  for (const column of relevant.filter((name) => !names.includes(name))) {
    const title = cells.find((cell) =>
      cell.split(/[^a-zA-Z]|(?=[A-Z][a-z])/).some((word) => word.toLowerCase() === column),
    );
    if (title === undefined) continue;
    throw fail(
      `${where}: the column "${showText(title)}" may have the ${column}s, but would be ignored`,
      `Rename it to "${column}", or to "notes" if it should be ignored.`,
    );
  }
}

/** If a port has no host column, the server, node or name is the host. A column called `id` is always the whole ID. */
function withHostForPort(columns: Head, names: readonly string[]): Head {
  if (!columns.includes('port') || columns.includes('host') || names.includes('id')) return columns;
  // With a separate address column, the name is only a name.
  if (names.some((name) => /^ip|addr/.test(name))) return columns;
  return columns.with(columns.indexOf(columns.includes('id') ? 'id' : 'name'), 'host');
}

/** Returns the column that identifies the nodes. A host does so together with its port. */
export const idColumnOf = (head: Head): Column =>
  (['id', 'name'] as const).find((column) => head.includes(column)) ?? 'host';

/** Throws if the cells of the rows may not belong to the columns of the header, which is the first row. */
export function checkColumns(head: Head, rows: readonly Row[], fail: Fail): void {
  const isSpaced = rows[0]!.spacedText !== undefined;
  if (isSpaced) {
    checkNotPhrase(head, rows, fail);
    checkAligned(head, rows, fail);
  }

  // Between spaces, an ignored last column may have several words.
  if (isSpaced && head.at(-1) === undefined) return;
  const long = rows.find(({ cells }) => cells.length > head.length);
  if (long !== undefined) {
    throw fail(
      `${long.where}: "${showText(long.cells.at(-1)!)}" is in a column that the header does not name`,
      'Name every column, and separate the columns with commas. Put quotes around a cell that contains one.',
    );
  }
}

/** As a header, a title such as "Server list" would hide the weights below it. Titles of columns are further apart. */
function checkNotPhrase(head: Head, [header, ...body]: readonly Row[], fail: Fail): void {
  const { where, cells, spacedText } = header!;
  const isPhrase = spacedText === cells.join(' ') && head.filter(Boolean).length === 1;
  if (!isPhrase || body.every((row) => row.cells.length === 1)) return;
  throw fail(
    `${where}: "${showText(spacedText)}" may be a title or a header`,
    'Put # before a title. In a table with a header, separate the columns with commas.',
  );
}

/** Between spaces, a title or value of two words shifts the later columns, and so does an empty cell. */
function checkAligned(head: Head, rows: readonly Row[], fail: Fail): void {
  const firstUnknown = head.indexOf(undefined);
  const mayShift = firstUnknown >= 0 && head.slice(firstUnknown).some((column) => column !== undefined);
  const uneven = mayShift && rows.find(({ cells }) => cells.length !== head.length);
  if (uneven) {
    throw fail(
      `${uneven.where}: the header has ${head.length} words and this line has ${uneven.cells.length}, so the columns are ambiguous`,
      'Separate the columns with commas or single tabs.',
    );
  }
}

/** The rows of a list, including its header if it has one, and the names of their columns. */
export interface Table {
  readonly rows: readonly Row[];
  readonly head: Head;
}

/** Returns the columns that describe a node. All others are ignored. */
export function usedColumnsOf(head: Head): readonly Column[] {
  const idColumn = idColumnOf(head);
  return idColumn === 'host' ? ['host', 'port', 'weight', 'zone'] : [idColumn, 'weight', 'zone'];
}
