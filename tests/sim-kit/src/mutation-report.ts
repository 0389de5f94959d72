/**
 * The page of a museum: a line for each fault. A run of some faults leaves the lines of the others as they are, so that a
 * page can be made in parts; for that it is read back.
 */
import { type Control, type Kill, NEVER, type Row, SURELY } from './mutants.js';

/** What blind seeds made of a fault, as the page has it. */
interface Cells {
  /** In which it fell, or that it did not. */
  readonly seconds: string;
  readonly what: string;
}

/** A line of the page. */
export interface Line extends Cells {
  readonly row: Row;
}

/** By id, what a page says. */
export type Page = ReadonlyMap<string, Cells>;

/** There is no page yet. */
export const NOTHING: Page = new Map();

const SURVIVED = 'survived';
/** Whatever happens, and when, nothing differs that anybody could see. */
const UNSHOWABLE = 'no schedule';
const NOT_TRIED: Cells = { seconds: 'not tried', what: '' };

/** Whether a page has it as fallen. */
export const isFallen = (cells: Cells | undefined): boolean => /^[\d.]+ s$/.test(cells?.seconds ?? '');

/** Reads what `page` has written. */
export function readPage(text: string): Page {
  const rows = text.split('\n').map((line) => line.slice(2, -2).split(' | '));
  return new Map(
    rows.filter((row) => row.length === 5).map(([id, , , seconds, what]) => [id!, { seconds: seconds!, what: what! }]),
  );
}

/** What is known of each now: of this run, or of a page from before. */
export const linesOf = (rows: readonly Row[], before: Page, kills: readonly Kill[]): Line[] =>
  rows.map((row) => {
    const kill = kills.find(({ id }) => id === row.id);
    if (row.unshowable !== undefined) return { row, seconds: UNSHOWABLE, what: row.unshowable };
    const known = before.get(row.id);
    return {
      row,
      ...(kill !== undefined ? cellsOf(kill) : known === undefined || known.seconds === UNSHOWABLE ? NOT_TRIED : known),
    };
  });

function cellsOf(kill: Kill): Cells {
  const seconds = `${(kill.ms / 1_000).toFixed(1)} s`;
  if (kill.found === null) return { seconds: SURVIVED, what: `${seconds}, ${ranOf(kill)}` };
  const { system, seed, what } = kill.found;
  return { seconds, what: `${what} (${system}, seed ${seed}; ${ranOf(kill)})` };
}

/** What a machine is worth is in the seconds, what a fault is worth in these. */
const ranOf = ({ seeds, events }: Kill): string => `${seeds} seeds, ${events.toLocaleString('en')} events`;

/** How many fell, and how many did not, of those that were tried; and of how many no schedule can show a thing. */
export function sharesOf(lines: readonly Line[]): {
  fell: number;
  survived: number;
  unshowable: number;
  missed: number;
} {
  const fallen = lines.filter(isFallen);
  return {
    fell: fallen.length,
    survived: lines.filter(({ seconds }) => seconds === SURVIVED).length,
    unshowable: lines.filter(({ row }) => row.unshowable !== undefined).length,
    missed: fallen.filter(({ what }) => what.startsWith(NEVER)).length,
  };
}

/** The whole page. */
export function page(name: string, lines: readonly Line[], { seeds, events, found }: Control): string {
  const cells = (of: readonly string[]) => `| ${of.join(' | ')} |\n`;
  const { fell, survived, unshowable, missed } = sharesOf(lines);
  const share = ((100 * fell) / Math.max(1, fell + survived)).toFixed(0);
  const table = lines.map(({ row, seconds, what }) => cells([row.id, row.sentence, voicesOf(row), seconds, what]));
  return `# Mutation report for ${name}

This page shows how well the tests of ${name} notice mistakes. Each line of the table is one mistake that was put into the source on
purpose, the kind of test that is written against it, and how long random simulation ran until something broke.

\`npm test\` checks that each mistake still has its test, and the long run that this test fails. The simulated clusters know nothing of
the mistake. Each mistake runs on the clusters of its family, one seed of each in turn. Seconds are processor time of one thread.

**${fell} of ${fell + survived}** that a schedule can show, and that were tried, fell to blind seeds (${share} %); ${missed} of them by what happens in ${SURELY} such
seeds without the fault, and with it in none. Of ${unshowable} more no schedule can show anything: why is in their lines. Without any fault
${seeds} seeds, ${events.toLocaleString('en')} events, broke ${found === null ? 'nothing' : 'something'}.

Written by \`npm run mutants -- ${name} --out docs/${name}-mutation-report.md\`.

${cells(['fault', 'is', 'test', 'seeds', 'what they broke'])}${cells(['---', '---', '---', '--:', '---'])}${table.join('')}`;
}

/** Which of the voices has its named test. */
function voicesOf({ killedBy }: Row): string {
  const voices = killedBy.map((file) => {
    if (file.startsWith('test/paper/')) return 'paper';
    const [, voice = 'test'] = /^test\/(?:.*-)?(scenarios|laws|seeds|explore)\b/.exec(file) ?? [];
    return voice;
  });
  return [...new Set(voices)].join(', ');
}
