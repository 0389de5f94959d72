/** `npm run bench -- growth`: prints the growth table, and exits with code 1 if a row exceeds its limit. */
import { Bench } from '@dsys/bench-kit';
import { measureRow } from '../src/measure.ts';
import { CHECKER_ROWS } from '../src/rows/checkers.ts';
import { KV_ROWS } from '../src/rows/kv.ts';
import { PLACEMENT_ROWS } from '../src/rows/placement.ts';
import { REPLICATION_ROWS } from '../src/rows/replication.ts';
import { SKETCH_ROWS } from '../src/rows/sketches.ts';

const bench = new Bench('growth', { from: import.meta.url });
const rows = [...SKETCH_ROWS, ...PLACEMENT_ROWS, ...CHECKER_ROWS, ...KV_ROWS, ...REPLICATION_ROWS].filter(
  ({ operation }) => !bench.skips(operation),
);
if (rows.length === 0) {
  console.error('No operation contains the text of --only. Run without it to list them all.');
  process.exit(2);
}

// A row that waits forever can end the process early, which must count as a failure.
process.exitCode = 1;

const table: Record<string, unknown>[] = [];
for (const row of rows) {
  const { operation, quantity, n, expected, accepted } = row;
  const { factor, maxFactor } = await measureRow(row);
  const isWithinLimit = factor <= maxFactor;
  table.push({
    operation,
    quantity,
    n,
    expected: typeof expected === 'string' ? expected : `compared with ${expected.times}`,
    factor: Number(factor.toPrecision(2)),
    limit: maxFactor,
    result: isWithinLimit ? (accepted ? 'accepted' : 'ok') : 'FAILED',
  });
  if (!isWithinLimit) {
    console.error(`${operation} (${quantity}) has the factor ${factor.toFixed(2)}, but its limit is ${maxFactor}.`);
  }
}

bench.table('Factor of processor time from n to 10 n, or compared with a simpler call', table);
const reasons = rows.flatMap(({ operation, accepted }) => (accepted ? [{ operation, reason: accepted }] : []));
if (reasons.length > 0) bench.table('Accepted growth', reasons);
bench.end();
if (table.every(({ result }) => result !== 'FAILED')) process.exitCode = 0;
