import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { place } from '../../src/distribute/placement.ts';
import { itemsOf } from '../../src/distribute/settings.ts';

const named = (prefix: string, count: number) => Array.from({ length: count }, (_, i) => `${prefix}${i}`);

function largestShare(owners: Map<string, string>): number {
  const loads = new Map<string, number>();
  for (const id of owners.values()) loads.set(id, (loads.get(id) ?? 0) + 1);
  return Math.max(...loads.values());
}

describe.each([
  { count: 32, groups: 200 },
  { count: 10_000, groups: 3 },
])('with $count items', ({ count, groups }) => {
  test('no share exceeds 1.15 times the mean, and a fifth instance causes at most 1.5 times the necessary moves', () => {
    const items = named('room-', count).sort();
    let moves = 0;
    for (let group = 0; group < groups; group++) {
      const ids = named(`host-${group}-`, 5);
      const [before, after] = [place(items, ids.slice(0, 4)), place(items, ids)];
      expect(largestShare(before), String(ids)).toBeLessThanOrEqual((1.15 * count) / 4);
      expect(largestShare(after), String(ids)).toBeLessThanOrEqual(Math.ceil((1.125 * count) / 5));
      moves += items.filter((item) => before.get(item) !== after.get(item)).length;
    }
    expect(moves / groups / (count / 5)).toBeLessThanOrEqual(1.5);
  });
});

test('the order and duplicates of items and the order of IDs do not change the placement', () => {
  const items = named('room-', 32);
  const shuffled = itemsOf([...items, ...items].reverse());
  expect(place(shuffled, ['c', 'a', 'b'])).toEqual(place(itemsOf(items), ['a', 'b', 'c']));
});

test('the placement equals the stored sample of format version 1', () => {
  const { owners } = JSON.parse(readFileSync(new URL('../vectors/distribute-v1.json', import.meta.url), 'utf8'));
  expect(Object.fromEntries(place(itemsOf(Object.keys(owners)), ['a', 'b', 'c', 'd']))).toEqual(owners);
});
