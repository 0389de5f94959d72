/** The output and exit code that all `dsys … status` commands share. */
import { maskAddress } from '@dsys/codec';
import type { Context } from './context.ts';
import { EXIT } from './exit.ts';
import { showText } from './key.ts';
import type { Found, StatusAtLeast } from './operators.ts';
import { type Column, table } from './table.ts';

/** Longer reasons, which usually include a remedy, are cut short in the table, and follow it in full. */
const MAX_CELL_LENGTH = 100;

interface Issue {
  readonly detail: string;
}

export interface Health {
  readonly live: boolean;
  readonly ready: boolean;
  readonly reasons: readonly Issue[];
  readonly warnings: readonly (Issue & { readonly code: string })[];
}

type Status = StatusAtLeast & { readonly health: Health };

/** How the nodes of one protocol are shown. */
export interface View<S> {
  /** The heading, followed by one line per inconsistency between nodes. */
  readonly head: string;
  /** False if the nodes are inconsistent, or the cluster needs an operator although its nodes are ready. */
  readonly isAgreed: boolean;
  /** The columns before the last one, which is the node's health. */
  readonly columns: readonly Column[];
  row(status: S): readonly string[];
  /** Text that follows the table. */
  readonly foot?: string;
}

/** Prints the nodes as JSON, or as a table followed by their long reasons and their warnings. Returns the exit code. */
export async function reportStatus<S extends Status>(
  context: Context,
  { family, json }: { readonly family: string; readonly json: boolean },
  found: readonly Found<S>[],
  view: View<S>,
): Promise<(typeof EXIT)['ok' | 'finding']> {
  if (json) {
    for (const each of found) {
      const { status } = each;
      const url = maskAddress(each.url);
      await context.writeJson(
        status === null ? { kind: `dsys-${family}-status`, version: 2, ...each, url } : { ...status, url },
      );
    }
  } else {
    const dashes = view.columns.slice(1).map(() => '–');
    const rows = found.map((each) =>
      'problem' in each
        ? [maskAddress(each.url), ...dashes, each.problem]
        : [...view.row(each.status), healthText(each.status.health)],
    );
    const nodes = table(context, [...view.columns, { title: 'health' }], rows);
    const reasons = listIssues(found, 'reported', ({ reasons }) => (fitsInCell(reasons) ? [] : reasons));
    const warnings = listIssues(found, 'warning', ({ warnings }) => warnings);
    await context.write(`${view.head}\n\n${nodes}${view.foot ?? ''}${reasons}${warnings}`);
  }

  const isHealthy = view.isAgreed && !hasDuplicateId(found) && found.every(({ status }) => status?.health.ready);
  return isHealthy ? EXIT.ok : EXIT.finding;
}

const detailsOf = (issues: readonly Issue[]): string => issues.map(({ detail }) => detail).join('; ');

const fitsInCell = (reasons: readonly Issue[]): boolean => detailsOf(reasons).length <= MAX_CELL_LENGTH;

function healthText({ live, reasons }: Health): string {
  if (reasons.length === 0) return 'ready';
  return `${live ? 'NOT READY' : 'DEAD'}: ${showText(detailsOf(reasons), MAX_CELL_LENGTH)}`;
}

/** Lists each distinct issue with the nodes that report it. */
function listIssues(
  found: readonly Found<Status>[],
  label: string,
  issuesOf: (health: Health) => readonly Issue[],
): string {
  const reportersOf = new Map<string, string[]>();
  for (const { status } of found) {
    for (const { detail } of status === null ? [] : issuesOf(status.health)) {
      reportersOf.getOrInsert(detail, []).push(showText(status!.id));
    }
  }
  const lines = Array.from(
    reportersOf,
    ([detail, ids]) => `  ${label} by ${ids.join(', ')}: ${showText(detail, 2_000)}\n`,
  );
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

/** Whether two processes claim to be the same node. An operator must stop one of them. */
const hasDuplicateId = (found: readonly Found<Status>[]): boolean =>
  found.some(({ status }) => status?.health.warnings.some(({ code }) => code === 'claimed-twice'));
