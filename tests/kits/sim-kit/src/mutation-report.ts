/**
 * Writes and parses the mutation report, which has one row per mutant. A partial run keeps the other rows, so the
 * report can be built in several runs.
 */
import { type Control, type Kill, MIN_COVERED_SEEDS, NEVER, type Row } from './mutants.ts';

/** The simulation result for one mutant, as table cells. */
interface Cells {
  /** In which it fell, or that it did not. */
  readonly seconds: string;
  readonly what: string;
}

/** A line of the page. */
export interface Line extends Cells {
  readonly row: Row;
}

/** A report's results by mutant ID. */
export type Page = ReadonlyMap<string, Cells>;

/** There is no page yet. */
export const NOTHING: Page = new Map();

const SURVIVED = 'survived';
/** Whatever happens, and when, nothing differs that anybody could see. */
const UNSHOWABLE = 'no schedule';
const NOT_TRIED: Cells = { seconds: 'not tried', what: '' };

/** Whether the report lists the mutant as killed. */
export const isKilled = (cells: Cells | undefined): boolean => /^[\d.]+ s$/.test(cells?.seconds ?? '');

/** Reads what `page` has written. */
export function readPage(text: string): Page {
  const rows = text.split('\n').map((line) => line.slice(2, -2).split(' | '));
  return new Map(
    rows.filter((row) => row.length === 5).map(([id, , , seconds, what]) => [id!, { seconds: seconds!, what: what! }]),
  );
}

/** Combines this run's results with an earlier report's. */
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

/** Unlike seconds, these counts do not depend on the machine. */
const ranOf = ({ seeds, events }: Kill): string => `${seeds} seeds, ${events.toLocaleString('en')} events`;

/** Counts the detected, surviving and undetectable mutants. */
export function sharesOf(lines: readonly Line[]): {
  fell: number;
  survived: number;
  unshowable: number;
  missed: number;
} {
  const killed = lines.filter(isKilled);
  return {
    fell: killed.length,
    survived: lines.filter(({ seconds }) => seconds === SURVIVED).length,
    unshowable: lines.filter(({ row }) => row.unshowable !== undefined).length,
    missed: killed.filter(({ what }) => what.startsWith(NEVER)).length,
  };
}

/** The whole page. */
export function page(name: string, lines: readonly Line[], { seeds, events, found }: Control): string {
  const cells = (of: readonly string[]) => `| ${of.join(' | ')} |\n`;
  const { fell, survived, unshowable, missed } = sharesOf(lines);
  const share = ((100 * fell) / Math.max(1, fell + survived)).toFixed(0);
  const table = lines.map(({ row, seconds, what }) => cells([row.id, row.sentence, testKindsOf(row), seconds, what]));
  return `# Mutation report for ${name}

Each row is a mutant: a bug that was deliberately injected into the source. It gives the kind of regression test that detects the
mutant, and how long randomized simulation took to detect it. Times are processor time on one thread. The scenarios know nothing about
the mutant, and each runs one seed in turn. Violations are quoted as the simulator prints them.

Simulation detected **${fell} of ${fell + survived}** mutants that were tried and that it can expose (${share} %). ${missed} of them were detected by a coverage
assertion that held in ${MIN_COVERED_SEEDS} seeds without the mutant and in none with it. Another ${unshowable} cannot be exposed by any schedule, for the reason in their row.
Without a mutant, ${seeds} seeds with ${events.toLocaleString('en')} events found ${found === null ? 'no violation' : 'a violation'}.

Written by \`npm run mutants -- ${name} --out FILE\`.

${cells(['ID', 'Mutant', 'Test', 'Simulation', 'Violation or reason'])}${cells(['---', '---', '---', '--:', '---'])}${table.join('')}`;
}

/** Which of the voices has its named test. */
function testKindsOf({ killedBy }: Row): string {
  const testKinds = killedBy.map((file) => {
    if (file.startsWith('test/paper/')) return 'paper';
    const [, testKind = 'test'] = /^test\/(?:.*-)?(scenarios|properties|seeds|explore)\b/.exec(file) ?? [];
    return testKind;
  });
  return [...new Set(testKinds)].join(', ');
}
