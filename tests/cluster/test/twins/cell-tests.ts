import { afterAll, beforeAll, expect, test } from 'vitest';
import { useRealKeys, useSymbolicKeys } from '../../../../packages/pbft/sim/service/symbolic-keys.ts';
import { type Cell, regressionsOf, titleOf } from './table.ts';

/** Defines one test per cell. */
export function testCells(cells: readonly Cell[], seed: number): void {
  beforeAll(useSymbolicKeys);
  afterAll(useRealKeys);

  for (const cell of cells) {
    const replay = `replay: DSYS_SEED=${seed} npx vitest run twin-table.extended -t '${titleOf(cell)}'`;
    // The mutation tests have a shorter default timeout.
    test(`${titleOf(cell)}, and the cluster then matches its twin`, { timeout: 600_000 }, async () => {
      expect(await regressionsOf(cell, seed).catch((error: Error) => [error.stack]), replay).toEqual([]);
    });
  }
}
