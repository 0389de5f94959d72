import { hashBatches, type KeyBatch } from '@dsys/hash/batch';

/** Returns one byte per key, in order: 1 when `isIn` is true for its hash, else 0. */
export function lookUpEach(keys: KeyBatch, isIn: (low: number, high: number) => boolean): Uint8Array<ArrayBuffer> {
  return lookUpInBatches(keys, (lanes, count, answers, at) => {
    for (let i = 0; i < count; i++) answers[at + i] = isIn(lanes[2 * i]! | 0, lanes[2 * i + 1]! | 0) ? 1 : 0;
  });
}

/** Like `lookUpEach`, but `answer` writes `count` results at once, starting at `answers[at]`. */
export function lookUpInBatches(
  keys: KeyBatch,
  answer: (lanes: Uint32Array, count: number, answers: Uint8Array, at: number) => void,
): Uint8Array<ArrayBuffer> {
  // Preallocate the exact size only for arrays and typed arrays, whose `length` is reliable.
  const isArray = Array.isArray(keys) || ArrayBuffer.isView(keys);
  let answers = new Uint8Array(isArray ? (keys as unknown as { length: number }).length : 4096);
  let total = 0;
  hashBatches(keys, (lanes, count) => {
    const at = total;
    total += count;
    if (total > answers.length) {
      const longer = new Uint8Array(2 * total);
      longer.set(answers);
      answers = longer;
    }
    answer(lanes, count, answers, at);
  });
  return total === answers.length ? answers : answers.slice(0, total);
}
