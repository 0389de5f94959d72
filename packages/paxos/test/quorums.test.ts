import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkQuorums, disjointQuorums, intersects } from '../src/disjoint-quorums.ts';
import { fastQuorumSizes } from '../src/fast-quorums.ts';
import { checkQuorumSystem } from '../src/quorum-checks.ts';
import { hasQuorum, membersOf } from '../src/quorums.ts';

const names = (count) => Array.from({ length: count }, (_, i) => `n${i}`);
const rows = [
  ['a', 'b', 'c'],
  ['d', 'e', 'f'],
];
const someOf = (members) => fc.subarray(members, { minLength: 1 });
/** Systems with up to 6 of 7 members, so that two systems rarely have the same members. */
const smallSystem = fc.subarray(names(7), { minLength: 1, maxLength: 6 }).chain((members) => {
  const width = [3, 2, 1].find((each) => members.length % each === 0);
  const lines = Array.from({ length: members.length / width }, (_, i) => members.slice(i * width, (i + 1) * width));
  const needed = (most) => fc.integer({ min: 1, max: most });
  const weights = fc.tuple(...members.map((_, i) => fc.integer({ min: i === 0 ? 1 : 0, max: 3 })));
  return fc.oneof(
    fc.record({ kind: fc.constant('majority'), members: fc.constant(members) }),
    fc.record({ kind: fc.constant('counted'), members: fc.constant(members), needed: needed(members.length) }),
    weights.chain((each) =>
      fc.record({
        kind: fc.constant('weighted'),
        weights: fc.constant(Object.fromEntries(members.map((member, i) => [member, each[i]]))),
        needed: needed(each.reduce((sum, weight) => sum + weight, 0)),
      }),
    ),
    fc.record({
      kind: fc.constant('grid'),
      rows: fc.constant(lines),
      quorum: fc.constantFrom('row', 'column', 'row-and-column'),
    }),
    fc.record({ kind: fc.constant('listed'), quorums: fc.array(someOf(members), { minLength: 1, maxLength: 3 }) }),
  );
});
const has = (system, members) => hasQuorum(system, (member) => members.includes(member));

describe('a set of members is a quorum', () => {
  test.each([
    ['more than half', { kind: 'majority', members: ['a', 'b', 'c', 'd'] }, ['abc'], ['ab', '']],
    ['any two of four', { kind: 'counted', members: ['a', 'b', 'c', 'd'], needed: 2 }, ['ad', 'bcd'], ['a']],
    ['enough weight', { kind: 'weighted', weights: { a: 3, b: 1, c: 2, d: 0 }, needed: 3 }, ['a', 'bc'], ['bd', 'c']],
    ['a whole row', { kind: 'grid', rows, quorum: 'row' }, ['abc', 'defa'], ['abef', 'ad']],
    ['a whole column', { kind: 'grid', rows, quorum: 'column' }, ['be'], ['abc', 'af']],
    ['a row and a column', { kind: 'grid', rows, quorum: 'row-and-column' }, ['abcd'], ['abc', 'ad', 'adbe']],
    ['one of the list', { kind: 'listed', quorums: [['a', 'b'], ['c']] }, ['ab', 'cd'], ['ad', '']],
  ])('%s', (_, system, quorums, others) => {
    for (const quorum of quorums) expect(has(system, [...quorum]), quorum).toBe(true);
    for (const other of others) expect(has(system, [...other]), other).toBe(false);
  });

  test('non-members do not count', () => {
    expect(has({ kind: 'majority', members: ['a', 'b', 'c'] }, ['a', 'x', 'y'])).toBe(false);
  });
});

describe('two systems', () => {
  test('majorities intersect, and a row intersects every column', () => {
    checkQuorums({ kind: 'majority', members: names(5) });
    checkQuorums({ kind: 'grid', rows, quorum: 'row' }, { kind: 'grid', rows, quorum: 'column' });
    checkQuorums({ kind: 'grid', rows, quorum: 'row-and-column' });
  });

  test('two halves of four are disjoint, and the error names them', () => {
    const half = { kind: 'counted', members: ['a', 'b', 'c', 'd'], needed: 2 };
    expect(() => checkQuorums(half)).toThrow(
      expect.objectContaining({
        code: 'quorums-miss-each-other',
        message: 'every phase 1 quorum must intersect every phase 2 quorum: {a, b} and {c, d} have no member in common',
      }),
    );
    checkQuorums({ ...half, needed: 3 }, half);
  });

  test('two rows are disjoint', () => {
    const row = { kind: 'grid', rows, quorum: 'row' };
    expect(disjointQuorums(row, row)).toEqual({ phase1: ['a', 'b', 'c'], phase2: ['d', 'e', 'f'] });
  });

  test('the result matches a brute-force search for 500 pairs of small systems', async () => {
    let missed = 0;
    const isRight = (phase1, phase2) => {
      const found = disjointQuorums(phase1, phase2);
      expect(found !== null).toBe(areDisjoint(phase1, phase2));
      if (found === null) return;
      missed++;
      expect(has(phase1, found.phase1) && has(phase2, found.phase2)).toBe(true);
      expect(found.phase1.filter((member) => found.phase2.includes(member))).toEqual([]);
    };
    await fc.assert(fc.property(smallSystem, smallSystem, isRight), { seed: 23, numRuns: 500 });
    expect(missed).toBeGreaterThan(100);
    expect(missed).toBeLessThan(450);
  });

  test('systems with 1,000 members can be checked', () => {
    const members = names(1_000);
    const weights = Object.fromEntries(members.map((member, i) => [member, 1 + (i % 19)]));
    const total = Object.values(weights).reduce((sum, weight) => sum + weight, 0);
    const more = { kind: 'weighted', weights, needed: Math.floor(total / 2) + 1 };
    expect(intersects(more, more)).toBe(true);
    expect(intersects(more, { ...more, needed: more.needed - 2 })).toBe(false);
    expect(intersects({ kind: 'majority', members }, { kind: 'counted', members, needed: 500 })).toBe(true);
    expect(intersects({ kind: 'majority', members }, { kind: 'counted', members, needed: 499 })).toBe(false);
  });
});

test('fast quorums of 3 to 13 acceptors: the smallest size with classic + 2 · fast > 2n (Fast Paxos §2.2)', () => {
  const sizes = Array.from({ length: 11 }, (_, i) => fastQuorumSizes(i + 3));
  expect(sizes.map(({ classic }) => classic)).toEqual([2, 3, 3, 4, 4, 5, 5, 6, 6, 7, 7]);
  expect(sizes.map(({ fast }) => fast)).toEqual([3, 3, 4, 5, 6, 6, 7, 8, 9, 9, 10]);
  for (const [i, { classic, fast }] of sizes.entries()) {
    expect(classic + 2 * fast).toBeGreaterThan(2 * (i + 3));
    expect(classic + 2 * (fast - 1)).toBeLessThanOrEqual(2 * (i + 3));
  }
});

test.each([
  [null, 'system must be a quorum system, got null'],
  [{}, "system.kind must be 'majority', 'counted', 'weighted', 'grid' or 'listed', got undefined"],
  [{ kind: 'majority', members: [] }, 'system.members must be an array of 1 to 1000 items, got 0'],
  [{ kind: 'majority', members: 'abc' }, 'system.members must be an array, got "abc"'],
  [{ kind: 'majority', members: ['a', 'b', 'a'] }, 'system.members must be a list of distinct node IDs, got "a"'],
  [{ kind: 'majority', members: ['a', 7] }, 'system.members[1] must be a string, got 7'],
  [{ kind: 'counted', members: ['a'], needed: 2 }, 'system.needed must be an integer from 1 to 1, got 2'],
  [{ kind: 'weighted', weights: { a: 1 }, needed: 2 }, 'system.needed must be an integer from 1 to 1, got 2'],
  [
    { kind: 'weighted', weights: { a: 0.5 }, needed: 1 },
    'system.weights["a"] must be an integer from 0 to 10000, got 0.5',
  ],
  [
    { kind: 'weighted', weights: { a: 6_000, b: 6_000 }, needed: 1 },
    'system.weights must be at most 10000 in total, got 12000',
  ],
  [{ kind: 'grid', rows: [['a', 'b'], ['c']] }, 'system.rows[1] must be as long as the first row (2), got 1'],
  [{ kind: 'grid', rows: [['a']] }, "system.quorum must be 'row', 'column' or 'row-and-column', got undefined"],
  [{ kind: 'listed', quorums: [['a'], []] }, 'system.quorums[1] must be an array of 1 to 1000 items, got 0'],
])('%j is rejected', (system, message) => {
  expect(() => checkQuorumSystem(system)).toThrow(expect.objectContaining({ code: 'bad-option', message }));
});

/** Brute force: tries every partition of the members into two sides. */
function areDisjoint(phase1, phase2) {
  const members = [...new Set([...membersOf(phase1), ...membersOf(phase2)])];
  for (let side = 0; side < 2 ** members.length; side++) {
    const isOnSide = (member) => ((side >> members.indexOf(member)) & 1) === 1;
    if (hasQuorum(phase1, isOnSide) && hasQuorum(phase2, (member) => !isOnSide(member))) return true;
  }
  return false;
}
