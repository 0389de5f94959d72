import { showText } from './key.js';
import type { Found as FoundOf, StatusAtLeast } from './operators.js';

/** Nodes of the first release have no warnings. */
type Found = FoundOf<
  StatusAtLeast & {
    readonly health: { readonly warnings?: readonly { readonly code: string; readonly detail: string }[] };
  }
>;

/** The health of a node, for a column of a table. */
export function healthText({
  live,
  reasons,
}: {
  readonly live: boolean;
  readonly reasons: readonly { readonly detail: string }[];
}): string {
  if (reasons.length === 0) return 'ready';
  return `${live ? 'NOT READY' : 'DEAD'}: ${reasons.map(({ detail }) => detail).join('; ')}`;
}

/** Lists each distinct warning with the nodes that report it. Nodes from the first release report none. */
export function warningsOf(found: readonly Found[]): string {
  const saidBy = new Map<string, string[]>();
  for (const { status } of found)
    for (const { detail } of status?.health.warnings ?? [])
      saidBy.set(detail, [...(saidBy.get(detail) ?? []), showText(status!.id)]);
  const lines = Array.from(saidBy, ([detail, ids]) => `  warning by ${ids.join(', ')}: ${showText(detail, 400)}\n`);
  return lines.length === 0 ? '' : `\n${lines.join('')}`;
}

/** Whether two processes claim to be the same node. An operator must stop one of them. */
export const isClaimedTwice = (found: readonly Found[]): boolean =>
  found.some(({ status }) => status?.health.warnings?.some(({ code }) => code === 'claimed-twice'));
