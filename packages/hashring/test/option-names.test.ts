import { expect, test } from 'vitest';
import { Ring } from '../src/index.ts';

test("another library's name for an option throws with our name, and a node may have any field", () => {
  expect(() => Ring.of(['a'], { vnodes: 10 })).toThrow('Did you mean "pointsPerNode"?');
  expect(Ring.of([{ id: 'a', port: 80 }]).size).toBe(1);
});

test('owners accepts an unknown option that is undefined', () => {
  const ring = Ring.of(['a', 'b', 'c']);
  expect(ring.owners('k', { n: 2, exclude: undefined })).toEqual(ring.owners('k', { n: 2 }));
});

test.each([new Map([['a', 3]]), [['a', 3]]])('reweight refuses the iterable %o', (reweight) => {
  expect(() => Ring.of(['a', 'b']).apply({ reweight })).toThrow('reweight must be a plain object');
});
