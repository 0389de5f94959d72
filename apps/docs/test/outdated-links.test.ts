/** A link must not show another run without saying so. */
import { expect, test } from 'vitest';
import { emptyHistory, record } from '../demos/kit/history.ts';
import { checkLink } from '../demos/kit/replay.ts';
import { type Demo, decodeRun, encodeRun } from '../demos/kit/run.ts';

/** A demo that adds numbers, as its code was before or after a change. */
const adder = ({ factor = 1, max = 9 } = {}) =>
  ({
    name: 'adder',
    version: 1,
    start: () => 0,
    step(sum, n) {
      if (n > max) throw new RangeError(`${n} is too large.`);
      return sum + factor * n;
    },
    label: (n) => `add ${n}`,
    digest: String,
    readOptions: () => ({}),
    readAction: Number,
  }) as Demo<object, number, number>;

const history = [1, 5, 2].reduce(record, emptyHistory<number>());
const link = encodeRun({ demo: 'adder', version: 1, options: {}, history, digest: '8' });
const open = (demo: Demo<object, number, number>) => checkLink(demo, decodeRun(link, demo));

test('a link that leads to its stored state has no notice', () => {
  expect(open(adder())).toBe('');
});

test('a link whose steps lead to another state has a notice', () => {
  expect(open(adder({ factor: 2 }))).toContain('they lead to another state');
});

test('a link that no longer applies is refused with its first failing step', () => {
  expect(() => open(adder({ max: 4 }))).toThrow(/no longer applies.* Step 2 of 3 \(add 5\) fails: 5 is too large\.$/);
});
