import type { Context } from '../../shared/context.js';
import type { Found, StatusAtLeast } from '../../shared/operators.js';
import { type Column, table } from '../../shared/table.js';

/** How nodes of one kind are shown. */
export interface View<S extends StatusAtLeast> {
  /** The heading, followed by one line per inconsistency between nodes. */
  readonly head: string;
  readonly isAgreed: boolean;
  readonly columns: readonly Column[];
  row(status: S): readonly string[];
}

/** A table of nodes. A node that can't be reached has dashes, and the reason. */
export function viewText<S extends StatusAtLeast>(context: Context, found: readonly Found<S>[], view: View<S>): string {
  const dashes = view.columns.slice(2).map(() => '–');
  const rows = found.map((each) => ('problem' in each ? [each.url, ...dashes, each.problem] : view.row(each.status)));
  return `${view.head}\n\n${table(context, view.columns, rows)}`;
}
