import { expect, test } from 'vitest';
import { checkTransactions, ISOLATION_LEVELS } from '../src/index.ts';
import { compareWithBruteForce } from './transactions/comparison.ts';
import { databaseHistory } from './transactions/histories.ts';

const HISTORIES = 10_000 * Number(process.env['DSYS_SCALE'] ?? 1);
const EXPECTED = {
  'read-committed': ['G0', 'G1a', 'G1b', 'G1c', 'internal', 'incompatible-order'],
  'snapshot-isolation': ['G-single', 'G-nonadjacent', 'lost-update', 'write-conflict'],
  serializable: ['G2-item'],
  'strict-serializable': ['G0-realtime', 'G1c-realtime', 'G-single-realtime', 'G2-item-realtime', 'lost-write'],
};

test.each(ISOLATION_LEVELS)(
  `%s: ${HISTORIES} random histories have the verdict of brute force, and every edge holds`,
  { timeout: 600_000 },
  (level) => {
    const seen = compareWithBruteForce(level, HISTORIES);
    expect(seen['ok']).toBeGreaterThan(HISTORIES / 20);
    expect(seen['illegal']).toBeGreaterThan(HISTORIES / 20);
    expect(Object.keys(seen)).toEqual(expect.arrayContaining(EXPECTED[level]));
  },
);

test('100,000 transactions under snapshot isolation have write skew and nothing else', { timeout: 600_000 }, () => {
  const history = databaseHistory(100_000, 'snapshot-isolation');
  expect(checkTransactions(history, { level: 'snapshot-isolation' })).toMatchObject({ verdict: 'ok', warnings: [] });
  const { anomalies } = checkTransactions(history, { level: 'strict-serializable' });
  expect(anomalies.map(({ name, cycle }) => [name, cycle.length])).toEqual([['G2-item', 2]]);
});
