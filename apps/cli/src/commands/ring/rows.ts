/** Reads nodes from rows of cells: a table with a header, rows of `id [weight] [zone]`, or one row of `a,b=2,c`. */
import { nodesOf, type Server } from '@dsys/hashring/compat';
import { showText } from '../../shared/key.ts';
import { checkNotPort, checkNotTitle } from './ambiguity.ts';
import { COLUMNS, type Column, canBeNode, type Head, hasDigit, NO_HEAD, usedColumnsOf } from './columns.ts';
import { checkNotErrorValue } from './error-values.ts';
import type { Fail, Row } from './lines.ts';
import { LINE_HINT, type Listing, weightOf } from './listing.ts';

/** Adds the rows after a header. */
export function addTable(listing: Listing, rows: readonly Row[], head: Head, fail: Fail): void {
  const titles = rows[0]!.cells;
  const used = usedColumnsOf(head);
  const columns = used.flatMap((column) =>
    head.includes(column) ? [`${column} from "${titles[head.indexOf(column)]}"`] : [],
  );
  listing.format = `a table with ${columns.join(', ')}`;

  for (const [i, title] of titles.entries()) {
    if (title !== '' && !used.some((column) => head.indexOf(column) === i)) {
      listing.ignored.push(`the column "${title}"`);
    }
  }
  for (const row of rows.slice(1)) addRow(listing, row, head, fail);
}

/** Adds rows whose columns have no names, and throws if they may mean something other than id, weight and zone. */
export function addHeaderless(listing: Listing, rows: readonly Row[], fail: Fail): void {
  listing.format = 'lines of id [weight] [zone], without a header';
  const { where, cells } = rows[0]!;
  if (rows.length > 1 && cells.length > 1 && !canBeNode(cells) && !hasDigit(cells)) {
    const hint = `The known names are ${Object.keys(COLUMNS).join(', ')}. ${LINE_HINT}`;
    throw fail(`${where}: this line looks like a header, but not every column has a known name`, hint);
  }

  for (const row of rows) {
    addRow(listing, row, NO_HEAD, fail);
    if (!row.hasExplicitWeight) checkNotPort(row.where, row.cells, fail);
  }

  const hasHeading = listing.ignored.length > 0;
  if (!hasHeading && cells.length === 1) {
    const others = rows.slice(1).map((row) => row.cells[0]!);
    checkNotTitle(where, cells[0]!, others, fail);
  }
}

function addRow(listing: Listing, row: Row, head: Head, fail: Fail): void {
  const { where, cells } = row;
  if (head === NO_HEAD && cells.length > head.length) {
    throw fail(`${where}: a node has at most 3 fields, this line has ${cells.length}`, LINE_HINT);
  }

  const cell = (column: Column): string | undefined => cells[head.indexOf(column)] || undefined;
  for (const column of usedColumnsOf(head)) checkNotErrorValue(column, where, cell(column), fail);

  const [id, name, host, port, weight, zone] = (['id', 'name', 'host', 'port', 'weight', 'zone'] as const).map(cell);
  const server: Server = { id, name, host, port: port === undefined ? undefined : Number(port) };
  if (id === undefined && name === undefined && host === undefined) {
    throw fail(`${where}: the node has no id`, LINE_HINT);
  }
  if ((id ?? name) === undefined && port !== undefined && !/^\d+$/.test(port)) {
    throw fail(`${where}: the port must be a number, got "${showText(port, 40)}"`, LINE_HINT);
  }

  listing.addWritten(where, {
    id: nodesOf([server])[0]!.id,
    ...(weight === undefined ? {} : { weight: weightOf(fail, where, withDecimalPoint(row, weight), LINE_HINT) }),
    ...(zone === undefined ? {} : { zone }),
  });
}

/** Converts a decimal comma. `1,500` is left for `weightOf` to reject, because its comma may separate thousands. */
function withDecimalPoint({ hasDecimalComma = false }: Row, weight: string): string {
  const isDecimal = hasDecimalComma && /^\d+,\d+$/.test(weight) && !/^[1-9]\d{0,2},\d{3}$/.test(weight);
  return isDecimal ? weight.replace(',', '.') : weight;
}

/** Adds nodes from one line or argument: `a,b=2,c`. */
export function addItems(listing: Listing, where: string, items: readonly string[], fail: Fail): void {
  for (const item of items) {
    checkNotErrorValue('id', where, item, fail);
    const equals = item.lastIndexOf('=');
    const hint = 'Write id=weight; an id with = in it needs a file.';
    if (equals < 0) {
      listing.addWritten(where, { id: item });
    } else {
      listing.addWritten(where, {
        id: item.slice(0, equals).trim(),
        weight: weightOf(fail, where, item.slice(equals + 1), hint),
      });
    }
  }
}
