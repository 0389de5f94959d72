/** Refuses work that would exhaust the JavaScript heap. V8 would abort the process, which cannot be caught. */
import { totalmem } from 'node:os';
import { getHeapSpaceStatistics, getHeapStatistics } from 'node:v8';
import { inputError } from './exit.ts';

/** The heap that a command needs without input. */
const RESERVED_BYTES = 10 * 2 ** 20;
/** Room for the young objects that one garbage collection may promote. */
const PROMOTION_BYTES = 16 * 2 ** 20;

/**
 * Returns the size of the old generation, since `heap_size_limit` also counts the young one. `@dsys/core` does the
 * same, but loading it would slow the start of these commands.
 */
function limitBytes(): number {
  const flags = [process.env['NODE_OPTIONS'] ?? '', ...process.execArgv].join(' ');
  const lastValueOf = (flag: RegExp): number => Number([...flags.matchAll(flag)].at(-1)?.[1]);

  const percentage = lastValueOf(/--max[-_]old[-_]space[-_]size[-_]percentage[= ]+"?([^\s"]+)/g);
  if (percentage > 0) return (Math.min(totalmem(), process.constrainedMemory() || totalmem()) * percentage) / 100;

  const oldSpaceMiB = lastValueOf(/--max[-_]old[-_]space[-_]size="?(\d+)/g);
  return oldSpaceMiB > 0 ? oldSpaceMiB * 2 ** 20 : getHeapStatistics().heap_size_limit;
}

const limitMiB = (): number => Math.round(limitBytes() / 2 ** 20);

/** Suggests four times the heap, or more if `neededBytes` would not fit into that. */
export function largerHeapHint(neededBytes = 0): string {
  const mebibytes = Math.max(4 * limitMiB(), Math.ceil((RESERVED_BYTES + neededBytes) / 2 ** 20));
  return `Give it a larger heap: set NODE_OPTIONS=--max-old-space-size=${mebibytes} in the environment.`;
}

export const fitsHeap = (neededBytes: number): boolean => RESERVED_BYTES + neededBytes <= limitBytes();

/** Throws an input error unless the heap has room for `name`. */
export function checkHeap(name: string, neededBytes: number): void {
  if (fitsHeap(neededBytes)) return;
  throw inputError(`${name} is too large for the heap of ${limitMiB()} MiB`, largerHeapHint(neededBytes));
}

/**
 * Estimates the heap that an input needs once it is parsed and processed. The cost follows the number of values more
 * than the number of bytes, so it counts the commas and line ends that separate them.
 */
export class HeapBudget {
  readonly #name: string;
  readonly #bytesPerValue: number;
  readonly #availableBytes = limitBytes() - RESERVED_BYTES;
  #neededBytes = 0;

  /** `bytesPerValue` is the measured cost of a value in the command, with a margin. */
  constructor(name: string, bytesPerValue: number) {
    this.#name = name;
    this.#bytesPerValue = bytesPerValue;
  }

  /** Accounts for a line before it is parsed. Throws an input error if the input no longer fits. */
  addLine(text: string): void {
    let values = 1;
    for (let at = text.indexOf(','); at >= 0; at = text.indexOf(',', at + 1)) values++;

    this.#neededBytes += text.length + values * this.#bytesPerValue;
    if (this.#neededBytes > this.#availableBytes) checkHeap(this.#name, this.#neededBytes);
  }
}

/** Whether long-lived objects nearly fill the heap. Work that grows without a known bound must then stop. */
export function isHeapNearlyFull(): boolean {
  const spaces = getHeapSpaceStatistics().filter(({ space_name }) => !space_name.startsWith('new_'));
  const freeBytes = limitBytes() - spaces.reduce((sum, { space_used_size }) => sum + space_used_size, 0);
  return freeBytes < Math.max(limitBytes() / 4, PROMOTION_BYTES);
}
