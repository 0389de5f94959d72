/** Skips the title rows that a spreadsheet may have above the header of a table of nodes. */
import { showText } from '../../shared/key.ts';
import type { Fail, WrittenLine } from './lines.ts';
import type { Listing } from './listing.ts';

/** The parts of the reader of node lists that tell a title from a node. */
export interface TableReader {
  /** Returns the number of known columns that a line names, or 0 if it cannot be a header. */
  countColumns(line: WrittenLine): number;
  /** Whether the line has its own meaning above a header, as an INI section does. */
  isPreamble(line: WrittenLine): boolean;
  /** Returns the locations of the nodes in these lines, or undefined if they are not a valid list. */
  locateNodes(lines: readonly WrittenLine[]): readonly string[] | undefined;
}

const MAX_TITLE_ROWS = 20;
/** A server line that is no title, because it has a port, a parameter, a domain, an IPv4 address or a tab. */
const NGINX_SERVER = /^server\s[^,;]*(?:[:=][^\s,;]|\.[a-z]|(?:\.\d+){3})|^server(?=.*\t).*;/i;

/** A row's text without the quotes and empty cells around it. */
const contentOf = ({ text }: WrittenLine): string => /[^\s,;"](?:.*[^\s,;"])?/s.exec(text)?.[0] ?? '';

const quoted = (line: WrittenLine): string => `"${showText(contentOf(line))}"`;

/** Returns the lines without the titles. Throws the error of `fail` if a title may be a node or a header. */
export function withoutTitles(
  listing: Listing,
  lines: readonly WrittenLine[],
  { countColumns, isPreamble, locateNodes }: TableReader,
  fail: Fail,
): readonly WrittenLine[] {
  // A title may name a column too, so the header is the first line that names the most.
  const counts = lines.slice(0, MAX_TITLE_ROWS + 1).map(countColumns);
  const start = counts.indexOf(Math.max(...counts));
  const above = lines.slice(0, start);
  const titles = above.filter((line) => contentOf(line) !== '' && !isPreamble(line));
  if (titles.length === 0) return lines;

  // A line such as "web1,server" is a row and not a header.
  const header = lines[start]!;
  const hasRows = start < lines.length - 1;
  const namesOneColumn = counts[start] === 1;
  if (/\d/.test(header.text) && (namesOneColumn || !hasRows)) return lines;

  const locations = locateNodes(lines);
  if (locations !== undefined && !locations.includes(header.where)) return lines;

  // Below "Machine,Role", the line "alpha,server" may be a row too.
  const otherHeader = namesOneColumn ? titles.find((line) => /^\D+[,;\t]\D+$/.test(contentOf(line))) : undefined;
  if (locations !== undefined || otherHeader !== undefined) {
    throw fail(
      `${header.where}: ${quoted(header)} may be a node, or a header below the title ${quoted(otherHeader ?? titles[0]!)}`,
      'Put # before a title. In a header, call the column of the IDs "id".',
    );
  }

  const isNode = (line: WrittenLine): boolean =>
    NGINX_SERVER.test(line.text) || [[header, line], [line]].some((list) => locateNodes(list)?.length);
  // A capitalized word, such as "Servers", is a valid node too, but far more likely a title.
  const node = titles.find((line) => !/^\p{Lu}\p{L}+$/u.test(contentOf(line)) && isNode(line));
  if (node !== undefined) {
    throw fail(
      `${node.where}: ${quoted(node)} is above the header, and may be a title or a node`,
      'Put # before a title, or move a node below the header.',
    );
  }

  if (!hasRows) return [];

  for (const line of titles) listing.ignored.push(`the title ${quoted(line)} at ${line.where}`);
  return [...above.filter(isPreamble), ...lines.slice(start)];
}
