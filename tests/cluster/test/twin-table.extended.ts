/** The whole twin table. `DSYS_CELLS` limits it to that many cells, which `DSYS_SEED` selects. */
import { testCells } from './twins/cell-tests.ts';
import { CELLS } from './twins/table.ts';

const seed = Number(process.env['DSYS_SEED'] ?? 1);
const count = Number(process.env['DSYS_CELLS'] ?? CELLS.length);

// Consecutive cells share their twin.
const first = (seed * count) % CELLS.length;
testCells([...CELLS, ...CELLS].slice(first, first + count), seed);
