/** Checks the lookup on a ring that is small enough to draw, and the balance of virtual nodes on a 32-bit ring. */
import { xxh32 } from '@dsys/hash';
import { number, percent } from '../../demos/kit/format.ts';
import { type Check, isIntegerIn, isList, reject, type Solution } from '../worker/solution.ts';
import { range } from './range.ts';

const NODES = ['A', 'B', 'C', 'D', 'E'];
const SMALL_RINGS = [[10, 35, 60], [10, 35, 60, 85], [0, 21, 47, 72, 99], [40]];
const RING_SIZE = 2 ** 32;
const MAX_POINTS = 1_000;
const MAX_IMBALANCE = 0.3;

function owner(solution: Solution, positions: readonly number[], key: number): string {
  const points = positions.map((position, i) => ({ position, node: NODES[i]! }));
  return solution.oneOf('owner', [points, key], NODES.slice(0, points.length));
}

function checkMovement(solution: Solution): void {
  const moves = range(20).map((i) => ({
    key: 5 * i + 2,
    from: owner(solution, SMALL_RINGS[0]!, 5 * i + 2),
    to: owner(solution, SMALL_RINGS[1]!, 5 * i + 2),
  }));
  const needless = moves.filter(({ from, to }) => to !== from && to !== 'D');
  if (needless.length === 0) return;

  const { key, from, to } = needless[0]!;
  const cells = moves.map((move) => ({
    text: `${move.key}\n${move.from === move.to ? move.to : `${move.from} → ${move.to}`}`,
    colour: NODES.indexOf(move.to),
    isMarked: needless.includes(move),
  }));
  reject({
    text: `When node D joined A, B and C, ${needless.length} of ${moves.length} keys moved needlessly. For example, the key at position ${key} went from ${from} to ${to}. Keys should move only to the new node.`,
    picture: {
      type: 'cells',
      columns: 5,
      rows: [{ cells }],
      caption: 'Each key’s position and owner. Needless moves are outlined.',
    },
  });
}

function checkLookup(solution: Solution): string {
  checkMovement(solution);

  for (const points of SMALL_RINGS) {
    for (const key of range(100)) {
      const next = Math.max(
        0,
        points.findIndex((position) => position >= key),
      );
      const actual = owner(solution, points, key);
      if (actual === NODES[next]) continue;
      reject({
        text: `You gave the key at position ${key} to ${actual}. Going clockwise, the first point at or after ${key} is ${NODES[next]}’s, at ${points[next]}.`,
        picture: { type: 'ring', points, key, caption: 'Each node owns the arc that ends at its point.' },
      });
    }
  }

  // The rings above all start with A, which the code must not rely on.
  solution.oneOf('owner', [[{ position: 40, node: 'B' }], 70], ['B']);
  return `All 100 positions on ${SMALL_RINGS.length} rings have the right owner, and keys move only to a node that joins.`;
}

function pointsOf(solution: Solution, node: string): number[] {
  const hash = (text: unknown): number => xxh32(String(text));
  const isValid = (result: unknown): boolean =>
    isList(result) &&
    isIntegerIn(result.length, 1, MAX_POINTS) &&
    [...result].every((position) => isIntegerIn(position, 0, RING_SIZE - 1));
  const expected = `an array of 1 to ${number(MAX_POINTS)} integers from 0 to 2³² − 1`;
  const [first, second] = range(2).map(() => [
    ...solution.result<number[]>('pointsOf', [node, hash], expected, isValid),
  ]);

  if (String(first) !== String(second)) {
    reject({
      text: `Two calls gave ${node} different points, so two clients would disagree about its keys. Use only the node’s name and hash().`,
    });
  }
  return first!;
}

function checkBalance(solution: Solution): string {
  const nodes = range(5).map((i) => `cache-${i + 1}`);
  const points = nodes.flatMap((node, slot) => pointsOf(solution, node).map((position) => ({ position, slot })));
  points.sort((a, b) => a.position - b.position);

  const shares = nodes.map(() => 0);
  let previous = points.at(-1)!.position - RING_SIZE;
  for (const { position, slot } of points) {
    shares[slot]! += (position - previous) / RING_SIZE;
    previous = position;
  }

  const isUnfair = (share: number): boolean => Math.abs(share * nodes.length - 1) > MAX_IMBALANCE;
  const summary = `With ${number(points.length)} points in all, five nodes own between ${percent(Math.min(...shares))} and ${percent(Math.max(...shares))} of the keys.`;
  if (!shares.some(isUnfair)) return summary;

  const hasDuplicates = new Set(points.map(({ position }) => position)).size < points.length;
  const advice = hasDuplicates
    ? 'Some points have the same position, so hash a different text for each node and point.'
    : 'Each node needs many points, scattered over the whole ring.';
  reject({
    text: `The load is uneven. ${summary} ${advice}`,
    picture: {
      type: 'bars',
      bars: shares.map((value, i) => ({ name: nodes[i]!, value, text: percent(value), isMarked: isUnfair(value) })),
      caption: 'Each node’s share of the keys. The goal is 14 % to 26 %.',
    },
  });
}

/** Detects `hash(node + i)`, which hashes the same text for point 11 of cache-1 and point 1 of cache-11. */
function checkSimilarNames(solution: Solution): string {
  const first = new Set(pointsOf(solution, 'cache-1'));
  const second = new Set(pointsOf(solution, 'cache-11'));
  const shared = [...second].filter((position) => first.has(position)).length;
  // One equal position can be a coincidence.
  if (shared <= 1) return 'The nodes cache-1 and cache-11 have different points.';

  reject({
    text: `The nodes cache-1 and cache-11 share ${shared} positions, and only one node can own each. Put a separator between the name and the number: “cache-1” + 11 and “cache-11” + 1 are the same text.`,
    picture: {
      type: 'bars',
      bars: [
        { name: 'own', value: 1 - shared / second.size, text: number(second.size - shared) },
        { name: 'shared', value: shared / second.size, text: number(shared), isMarked: true },
      ],
      caption: 'The points of cache-11.',
    },
  });
}

export const consistentHashing: Check = {
  Lookup: checkLookup,
  'Virtual nodes': checkBalance,
  'Similar names': checkSimilarNames,
};
