/**
 * Sets and tests the bits of one hash, or of a batch of hashes, in either layout. All filters that have words use these
 * functions. Lanes are those of XXH64, low first.
 *
 * Each function rejects words that were transferred to a worker, because a detached array would silently cause false negatives.
 */
import { insertAnywhere, isAnywhere } from './classic.js';
import { moved } from './errors.js';
import type { BloomLayout } from './sizing.js';
import { insertIntoBlock, isInBlock } from './split-block.js';

/** The parameters that, with the number of words, give the positions of a hash's bits. */
export interface Shape {
  readonly layout: BloomLayout;
  readonly hashCount: number;
}

export function insert(words: Uint32Array, { layout, hashCount }: Shape, low: number, high: number): void {
  if (words.length === 0) throw moved();
  if (layout === 'split-block') insertIntoBlock(words, low, high);
  else insertAnywhere(words, hashCount, low, high);
}

export function isIn(words: Uint32Array, { layout, hashCount }: Shape, low: number, high: number): boolean {
  if (words.length === 0) throw moved();
  return layout === 'split-block' ? isInBlock(words, low, high) : isAnywhere(words, hashCount, low, high);
}

export function insertAll(words: Uint32Array, { layout, hashCount }: Shape, lanes: Uint32Array, count: number): void {
  if (words.length === 0) throw moved();
  if (layout === 'split-block') {
    for (let i = 0; i < 2 * count; i += 2) insertIntoBlock(words, lanes[i]! | 0, lanes[i + 1]! | 0);
  } else {
    for (let i = 0; i < 2 * count; i += 2) insertAnywhere(words, hashCount, lanes[i]! | 0, lanes[i + 1]! | 0);
  }
}

/** Writes a 1 or a 0 for each hash into `answers`, from `at` on. */
export function searchAll(
  words: Uint32Array,
  { layout, hashCount }: Shape,
  lanes: Uint32Array,
  count: number,
  answers: Uint8Array,
  at: number,
): void {
  if (words.length === 0) throw moved();
  if (layout === 'split-block') {
    for (let i = 0; i < count; i++)
      answers[at + i] = isInBlock(words, lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0) ? 1 : 0;
  } else {
    for (let i = 0; i < count; i++)
      answers[at + i] = isAnywhere(words, hashCount, lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0) ? 1 : 0;
  }
}
