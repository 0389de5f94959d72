/** Looks for a false negative in a filter that is small enough to draw, and measures the error rate of a large one. */
import { xxh32 } from '@dsys/hash';
import { number, percent, quoted } from '../../demos/kit/format.ts';
import { type Check, fail, isIntegerIn, reject, type Solution, show } from '../worker/solution.ts';
import { range } from './range.ts';

const WORDS = ['ant', 'bee', 'cat', 'dog', 'eel', 'fox', 'gnu', 'hen', 'owl', 'pig', 'rat', 'yak'];
const KEYS = range(1_000).map((i) => `user:${i}`);
const BITS_PER_KEY = 10;
const PROBES = 20_000;
const MAX_RATE = 0.02;

const hash = (key: unknown, i: unknown = 0): number => xxh32(`${i} ${key}`);
const has = (solution: Solution, bits: readonly number[], key: string): boolean =>
  solution.boolean('has', [bits, key, hash]);

function filterOf(solution: Solution, size: number, keys: readonly string[]): number[] {
  const bits = new Array<number>(size).fill(0);
  for (const key of keys) solution.call('add', [bits, key, hash]);

  for (const [index, bit] of Object.entries(bits)) {
    if (!isIntegerIn(Number(index), 0, size - 1))
      fail(
        `add wrote to bits[${index}], but the filter has only ${size} bits. Use hash(key, i) % bits.length as the index.`,
      );
    if (!isIntegerIn(Number(bit), 0, 1)) fail(`add stored ${show(bit)} in bits[${index}], but a bit is 0 or 1.`);
  }
  return bits;
}

function checkAddedWords(solution: Solution, words: readonly string[]): void {
  const bits = filterOf(solution, 64, words);
  for (const word of words) {
    const reads = new Set<string | symbol>();
    const watched = new Proxy(bits, {
      get(target, property) {
        reads.add(property);
        return Reflect.get(target, property);
      },
    });
    if (has(solution, watched, word)) continue;

    const cells = bits.map((bit, i) => ({
      text: Number(bit),
      colour: bit ? 0 : undefined,
      isMarked: reads.has(`${i}`),
    }));
    const read = cells.some(({ isMarked }) => isMarked)
      ? 'The bits that has() read are outlined.'
      : 'has() read none of them.';
    reject({
      text: `A false negative: after adding ${quoted(words)}, has() returned false for “${word}”. It must test the same bits that add() has set, and no bit may ever be cleared.`,
      picture: { type: 'cells', columns: 16, rows: [{ cells }], caption: `The filter’s 64 bits. ${read}` },
    });
  }
}

function checkNoFalseNegatives(solution: Solution): string {
  for (const last of WORDS.keys()) checkAddedWords(solution, WORDS.slice(0, last + 1));

  const bits = filterOf(solution, KEYS.length * BITS_PER_KEY, KEYS);
  const missed = KEYS.find((key) => !has(solution, bits, key));
  if (missed)
    reject({
      text: `A false negative: “${missed}” was added to a filter of ${number(bits.length)} bits, but has() returned false.`,
    });
  return `Every added key was found: ${WORDS.length} keys in 64 bits, and ${number(KEYS.length)} keys in ${number(bits.length)} bits.`;
}

function checkRate(solution: Solution): string {
  const bits = filterOf(solution, KEYS.length * BITS_PER_KEY, KEYS);
  const rate = range(PROBES).filter((i) => has(solution, bits, `stranger:${i}`)).length / PROBES;
  const fill = bits.filter(Boolean).length / bits.length;
  const summary = `has() returned true for ${percent(rate)} of ${number(PROBES)} keys that were never added, with ${percent(fill)} of the bits set.`;

  if (rate > MAX_RATE) {
    const advice =
      rate > fill + 0.05
        ? 'A single 0 among a key’s bits proves that the key is absent.'
        : 'The rate is lowest if about half of all bits are set, and has() tests every bit of its key.';
    const bars = Object.entries({ Yours: rate, Goal: MAX_RATE }).map(([name, value]) => ({
      name,
      value,
      text: percent(value),
    }));
    reject({
      text: `Too many false positives: ${summary} ${advice}`,
      picture: { type: 'bars', bars, caption: 'The false-positive rate.' },
    });
  }

  if (has(solution, filterOf(solution, bits.length, []), KEYS[0]!)) {
    reject({
      text: `An empty filter claims to have “${KEYS[0]}”, which was added to another filter. Store nothing outside the bits.`,
    });
  }
  return summary;
}

export const bloomFilter: Check = { 'Added keys': checkNoFalseNegatives, 'Absent keys': checkRate };
