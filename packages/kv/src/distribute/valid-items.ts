import { checkFunction } from '../api/arguments.ts';
import { describeError } from '../recipes/background.ts';
import { DistributeError, namesOf } from './distribute-error.ts';
import { GROUPS_PREFIX } from './layout.ts';
import { checkItem, checkIterable } from './settings.ts';

function problemWith(item: string): string | undefined {
  try {
    checkItem(item);
  } catch (error) {
    return describeError(error);
  }
  // Each claim would become an item, which gets a claim in turn.
  if (item.includes(GROUPS_PREFIX)) return "A group's own keys are not items. Keep the items under their own prefix.";
  return undefined;
}

/**
 * Filters a list that comes from users or from the store, so that one bad item cannot make {@link distribute} or
 * {@link Group.setItems} throw. It skips the items that they reject, such as those above 1,024 bytes, and groups' own keys.
 *
 * @param onInvalid - Receives one `invalid-item` error with all skipped items, if there are any.
 * @returns The other items.
 * @example
 * ```ts
 * import { validItems } from '@dsys/kv/distribute';
 *
 * console.log(validItems(['news', 'x'.repeat(2000)], console.error)); // → [ 'news' ]
 * ```
 */
export function validItems(items: Iterable<string>, onInvalid: (error: DistributeError) => unknown): string[] {
  checkFunction('onInvalid', onInvalid);
  const valid: string[] = [];
  const invalid: string[] = [];
  for (const item of checkIterable(items)) (problemWith(item) === undefined ? valid : invalid).push(item);

  if (invalid.length > 0) {
    const summary = `Skipped ${invalid.length} of ${valid.length + invalid.length} items, starting with ${namesOf(invalid.slice(0, 1))}`;
    onInvalid(new DistributeError('invalid-item', invalid, `${summary}: ${problemWith(invalid[0]!)}`));
  }
  return valid;
}
