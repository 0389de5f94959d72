/**
 * Shortens the losses in linked records, such as a list or a tree. Each distance from the first record has its own pattern:
 * `state.first.next.hits`, `state.first.next.next.hits` and so on. They are reported as `state.first.next`, the shortest
 * path in `discards` that covers any number of records.
 */
import type { Loss } from './lost-values.ts';
import { expressionOf, type PathPattern, type Step } from './path-patterns.ts';

/** A name that occurs only twice in a path is often no link, as in `state.items[*].items[*].price`. */
const MIN_LINK_OCCURRENCES = 3;

/** Replaces the path of each loss below a link by the path of that link. */
export function cutAtLinks(losses: readonly Loss[]): Loss[] {
  const links = new Set(losses.map(({ path }) => firstLinkIn(path)));

  return losses.map((loss) => {
    for (let length = 1; length < loss.path.length; length++) {
      const path = loss.path.slice(0, length);
      if (links.has(expressionOf(path))) return { ...loss, path, isInLinkedRecords: true };
    }
    return loss;
  });
}

/** Returns the expression of the path up to its first link, or null if it has none. */
function firstLinkIn(path: PathPattern): string | null {
  const isLink = (step: Step): boolean =>
    typeof step === 'string' && path.filter((each) => each === step).length >= MIN_LINK_OCCURRENCES;

  const index = path.findIndex(isLink);
  return index < 0 ? null : expressionOf(path.slice(0, index + 1));
}
