/** The input of the sketch guides' widgets, and the claims that the guides make about their results. */
import { BloomFilter } from '@dsys/bloom';
import { expect, test } from 'vitest';
import { ratesByHashCount, rateWith } from '../demos/bloom/rates.ts';
import { sampleRequests, wordCounts } from '../demos/cms/word-counts.ts';
import { hashBits, runsOf, smallSketch } from '../demos/hll/visitors.ts';
import { countedKeys } from '../demos/kit/counted-keys.ts';
import { countOf, shortened, wordsOf } from '../demos/widgets/input.ts';

test.each(['2000', ' 2,000 ', '2 000', '2.000', '2_000'])('the count "%s" is read as 2000', (text) => {
  expect(countOf(text, 2_000)).toBe(2_000);
});

test.each(['', '0', '-1', '1.5', '1,5', '2k', '2001'])('the count "%s" is rejected', (text) => {
  expect(countOf(text, 2_000)).toBeUndefined();
});

test('words lose their closing punctuation, and paths and addresses stay whole', () => {
  expect(wordsOf(' tea,thé.\r\n/a.html 10.0.0.1 ... ')).toEqual(['tea', 'thé', '/a.html', '10.0.0.1']);
});

test('a long word is truncated between code points', () => {
  expect(['tea', '🍵'.repeat(20)].map(shortened)).toEqual(['tea', `${'🍵'.repeat(12)}…`]);
});

test.each([
  [1_000, 5],
  [3_000, 2],
])('with %i keys, %i hashes are best, and set about half of the bits', (keyCount, hashCount) => {
  const [best] = ratesByHashCount(keyCount).sort((a, b) => a.rate - b.rate);
  expect(best).toMatchObject({ hashCount, fill: expect.closeTo(0.5, 1) });
});

test.each([0.01, 0.0001])('the predicted rate matches an overfilled filter planned for %f', (falsePositiveRate) => {
  const options = { expected: 5_000, falsePositiveRate };
  const filter = BloomFilter.forItems(options);
  filter.addMany(countedKeys(1, 0, 10_000));
  expect(Math.abs(filter.estimateFalsePositiveRate() / rateWith(options, 10_000) - 1)).toBeLessThan(0.1);
});

test('words that share a counter get the sum of their counts', () => {
  expect(wordCounts({ width: 1, depth: 1 }, ['__proto__', 'tea', 'tea'])).toEqual([
    { word: 'tea', count: 2, estimate: 3 },
    { word: '__proto__', count: 1, estimate: 3 },
  ]);
});

test('a narrow sketch distorts rare keys far more than frequent ones, and a wide one neither', () => {
  const ratios = (width: number) =>
    wordCounts({ width, depth: 3 }, sampleRequests()).map(({ count, estimate }) => estimate / count);
  expect(ratios(16)[0]).toBeLessThan(1.5);
  expect(ratios(16).at(-1)).toBeGreaterThan(10);
  expect([ratios(1_024)[0], ratios(1_024).at(-1)]).toEqual([1, 1]);
});

test('about one hash in eight starts with three zeros, and repeated names change no run', () => {
  const names = Array.from({ length: 1_000 }, (_, i) => `user:${i}`);
  const runs = runsOf(names);
  expect(runs.filter(({ zeros }) => zeros >= 3).length / names.length).toBeCloseTo(1 / 8, 1);
  expect(runsOf([...names, ...names])).toEqual(runs);
});

test.each(['ada', '', 'thé'])('the bits shown for "%s" give the register and rank that the package uses', (name) => {
  const bits = hashBits(name);
  expect(smallSketch([name]).registers()[Number.parseInt(bits.slice(0, 4), 2)]).toBe(bits.slice(4).indexOf('1') + 1);
});
