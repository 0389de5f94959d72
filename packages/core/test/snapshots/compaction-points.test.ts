import { expect, test } from 'vitest';
import { addCompactionPoint } from '../../src/snapshots/compaction-points.ts';

test.each([
  ['one record', () => 1],
  ['a varying number of records', (flush) => 1 + ((flush * flush) % 97)],
])('with %s per flush, a snapshot of any age finds a point at most twice as old', (_, recordsIn) => {
  const positions = [];
  let points = [];
  for (let flush = 1, position = 0; flush <= 100_000; flush++) {
    position += recordsIn(flush);
    positions.push(position);
    points = addCompactionPoint(points, { position });
    if (flush % 9_973 !== 0) continue;
    expect(points.length).toBeLessThanOrEqual(64);
    const isServed = (wanted) =>
      position - points.findLast((point) => point.position <= wanted).position <= 2 * (position - wanted);
    expect(positions.find((wanted) => !isServed(wanted))).toBeUndefined();
  }
});
