/** What `console.log` prints for each sketch and placement strategy. */
import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { PLACEMENTS, SKETCHES } from './structures.ts';

test.each(Object.entries({ ...SKETCHES, ...PLACEMENTS }))('%s prints a few lines under its name', (name, create) => {
  const text = inspect(create());
  expect(text).toMatch(new RegExp(`^${name} \\{\\s+\\w+: `));
  expect(text).not.toBe(inspect(create(), { customInspect: false }));
  expect(text.split('\n').length).toBeLessThanOrEqual(10);
});

test.each(Object.keys(SKETCHES).filter((name) => name !== 'BinaryFuseFilter'))(
  '%s prints differently after an addition',
  (name) => {
    const sketch = SKETCHES[name]();
    const before = inspect(sketch);
    sketch.add(name === 'DyadicCountMin' ? 1 : 'a');
    expect(inspect(sketch)).not.toBe(before);
  },
);

test('a filter still prints after its bits were transferred', () => {
  const filter = SKETCHES.BloomFilter();
  structuredClone(null, { transfer: [filter.words.buffer] });
  expect(inspect(filter)).toContain('BloomFilter');
});
