import { below, chance, pick, seededRandom } from '@dsys/core';
import { expect, test } from 'vitest';
import { IntervalTree } from '../../src/driver/watches/interval-tree.ts';
import { prefixRange, rangeIncludes, ZERO_BYTE } from '../../src/keys.ts';
import type { KeyRange } from '../../src/model.ts';
import { bytes } from '../store/harness.ts';

/** Returns the height of a subtree, and throws if any of its nodes is out of balance. */
function balancedHeight(node): number {
  if (node === null) return 0;
  const [left, right] = [balancedHeight(node.left), balancedHeight(node.right)];
  if (Math.abs(left - right) > 1) throw new Error(`A node has subtrees of the heights ${left} and ${right}.`);
  return 1 + Math.max(left, right);
}

test.each([1, 2, 3, 4, 5, 6])(
  'searches match brute force, and the tree stays balanced: npx vitest run interval-tree -t "seed %i"',
  (seed) => {
    const random = seededRandom(seed);
    // With so few keys, ranges often coincide, nest and touch.
    const key = () => Uint8Array.from({ length: 1 + below(random, seed) }, () => pick(random, [0, 1, 2, 255]));
    const range = (): KeyRange =>
      chance(random, 0.5) ? prefixRange(key()) : { key: key(), end: chance(random, 0.1) ? ZERO_BYTE : key() };
    const tree = new IntervalTree<number>();
    const added: (KeyRange & { id: number })[] = [];

    for (let step = 0; step < 400 || added.length > 0; step++) {
      if (added.length === 0 || chance(random, step < 400 ? 0.7 : 0.3)) {
        added.push({ ...range(), id: step });
        tree.add(added.at(-1)!, step);
      } else {
        const [deleted] = added.splice(below(random, added.length), 1);
        tree.delete(deleted!, deleted!.id);
      }
      tree.delete(range(), -1); // Deleting an absent value has no effect.

      const sought = key();
      const expected = added.filter((each) => rangeIncludes(each, sought)).map(({ id }) => id);
      const found = tree.containing(sought).sort((a, b) => a - b);
      expect(found.join()).toBe(expected.join());
      expect(tree.isEmpty).toBe(added.length === 0);
      balancedHeight(tree['root']);
    }
  },
);

test.each(['a', 'tenants/1500/', 'z'])('an operation on "%s" compares it with few of 2,000 ranges', (name) => {
  const tree = new IntervalTree<number>();
  for (let i = 1_000; i < 3_000; i++) tree.add(prefixRange(bytes(`tenants/${i}/`)), i);
  tree.add(prefixRange(bytes('')), 0);
  let firstByteReads = 0;
  const key = new Proxy(bytes(name), {
    get(target, property) {
      if (property === '0') firstByteReads++;
      return target[property];
    },
  });
  tree.add({ key, end: bytes(`${name}x`) }, 1);
  expect(tree.containing(key)).toContain(1);
  tree.delete({ key, end: bytes(`${name}x`) }, 1);
  // Three operations descend about twelve levels, with a few comparisons on each.
  expect(firstByteReads).toBeLessThan(300);
});
