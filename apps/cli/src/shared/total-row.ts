import { inputError } from './exit.ts';
import { type KeyValue, showKey } from './key.ts';

/** Whether a cell is the usual label of a table's sum. */
export const isTotalLabel = (text: string): boolean => /^(?:grand )?(?:total|sum)s?:?$/i.test(text);

/** Detects a table of sizes that ends with its sum, which would count every byte twice. */
export class TotalRow {
  private sum = 0;
  private count = 0;
  private last: { readonly key: KeyValue; readonly size: number } | undefined;

  /** Adds the next rows, of which there is at least one. */
  add(keys: readonly KeyValue[], sizes: readonly number[]): void {
    for (const size of sizes) this.sum += size;
    this.count += sizes.length;
    this.last = { key: keys.at(-1)!, size: sizes.at(-1)! };
  }

  /** Throws an input error if the last row is the sum of the others, and is labelled so or not at all. */
  checkAbsent(name: string): void {
    if (this.last === undefined || this.count < 2 || this.sum !== 2 * this.last.size) return;

    const label = showKey(this.last.key).trim();
    if (label !== '' && !isTotalLabel(label)) return;
    throw inputError(
      `${name}: the last line, "${label}", has the sum of all other sizes`,
      'Remove the line if it is a total. If it is a key, move it up.',
    );
  }
}
