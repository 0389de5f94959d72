/**
 * Sets and tests the bits for one hash or a batch of hashes, in either layout. Each XXH64 hash is passed as two 32-bit
 * halves, low half first.
 *
 * Each function throws if the bit array was transferred to a worker, because a detached array would silently cause
 * false negatives.
 *
 * `docs/decisions/0015-bloom-filters.md` has the reasons for the two layouts.
 */

import type { UndoLog } from '@dsys/codec';
import { multiplyHigh } from '../arithmetic/multiply-high.ts';
import { moved } from '../errors.ts';
import type { BloomLayout } from '../filter/sizing.ts';
import { insertAnywhere, isAnywhere } from './classic.ts';
import { BLOCK_WORDS, insertIntoBlock, isInBlock } from './split-block.ts';

/** The parameters that, together with the filter's size, determine a hash's bit positions. */
export interface Shape {
  readonly layout: BloomLayout;
  readonly hashCount: number;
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

/** Tests a batch of hashes, and writes 1 (present) or 0 (absent) for each into `answers`, starting at index `at`. */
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
    for (let i = 0; i < count; i++) {
      answers[at + i] = isInBlock(words, lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0) ? 1 : 0;
    }
  } else {
    for (let i = 0; i < count; i++) {
      answers[at + i] = isAnywhere(words, hashCount, lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0) ? 1 : 0;
    }
  }
}

/** Saves the words that inserting a hash writes to. */
export function saveWords(
  log: UndoLog,
  words: Uint32Array,
  { layout, hashCount }: Shape,
  low: number,
  high: number,
): void {
  if (layout === 'split-block') {
    const start = multiplyHigh(high, words.length / BLOCK_WORDS) * BLOCK_WORDS;
    for (let at = start; at < start + BLOCK_WORDS; at++) log.save(words, at);
    return;
  }

  let a = high | 0;
  let b = low | 0;
  for (let i = 1; i <= hashCount; i++) {
    log.save(words, multiplyHigh(a, words.length));
    a = (a + b) | 0;
    b = (b + i) | 0;
  }
}
