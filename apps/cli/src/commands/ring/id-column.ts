/**
 * Refuses a header that leaves open which column has the IDs.
 *
 *     Host name  Port        between spaces, "Host name" may be one title or two
 *     NAME,NODE              either column may identify the nodes
 */
import { showText } from '../../shared/key.ts';
import { COLUMNS, type Head, idColumnOf, isColumn, isIdTitle } from './columns.ts';
import type { Fail, Row } from './lines.ts';

/** Throws if the ID column would be a guess. `names` are the header's lowercase names. */
export function checkIdColumn(rows: readonly Row[], head: Head, names: readonly string[], fail: Fail): void {
  const header = rows[0]!;
  const body = rows.slice(1);
  const chosen = head.indexOf(idColumnOf(head));
  if (body.every(({ cells }) => cells.length === 1)) return;

  const title = twoWordTitle(header, body, chosen);
  if (title !== undefined) {
    throw fail(
      `${header.where}: ${quoted(title)} may be the title of one column, or of two`,
      'If it is one title, remove its second word. Otherwise, separate the columns with commas.',
    );
  }

  const candidates = header.cells.filter((_, i) => i === chosen || isAlternative(names[i]!, names[chosen]!));
  if (candidates.length === 1) return;
  throw fail(
    `${header.where}: the IDs may be in the column ${candidates.map(quoted).join(' or ')}`,
    'Of these columns, rename each that does not have the IDs, for example to "notes".',
  );
}

const quoted = (text: string): string => `"${showText(text)}"`;

/**
 * Finds two words of a header, one space apart, that may be one title:
 *
 *     Host name          a known spelling
 *     Server address     two known names, if no row fills the header
 *     Owner name         an unknown word before the chosen column, if other titles are further apart
 */
function twoWordTitle(
  { cells: words, spacedText = '' }: Row,
  body: readonly Row[],
  chosen: number,
): string | undefined {
  const areRowsShorter = body.every(({ cells }) => cells.length < words.length);
  const hasWideGaps = / {2}|\t/.test(spacedText);

  for (let i = 1; i < words.length; i++) {
    const title = `${words[i - 1]} ${words[i]}`;
    if (!spacedText.includes(title)) continue;

    if (isIdTitle(title)) return title;
    if (areRowsShorter && /^(?:host|node|server) /i.test(title) && isIdTitle(words[i]!)) return title;
    if (hasWideGaps && i === chosen && !isColumn(words[i - 1]!)) return title;
  }
  return undefined;
}

/**
 * Whether a column could identify the nodes as well as the chosen one. A column called `id` is no guess, but a `node` or
 * `server` next to a `name` may be the machine that the named process runs on.
 */
function isAlternative(name: string, chosenName: string): boolean {
  if (chosenName === 'id') return false;
  return COLUMNS[name] === COLUMNS[chosenName] || (COLUMNS[name] === 'name' && COLUMNS[chosenName] === 'id');
}
