/**
 * Compares optimized code, which short tests do not reach, with the interpreter. If the program fails without any
 * output, it has crashed.
 */
import { expect, test } from 'vitest';
import { succeed } from './tools.ts';

const FIRST_SEED = Number(process.env['DSYS_SEED'] ?? 1);
const SEEDS = Array.from({ length: 10 }, (_, i) => FIRST_SEED + i);

/** Compilation is synchronous, so a seed that fails does so every time. */
const OPTIMIZED = ['--no-concurrent-recompilation', '--no-concurrent-osr'];
const INTERPRETED = ['--no-opt', '--no-maglev', '--no-sparkplug'];

test.each(SEEDS)(
  'hot sketches agree with the interpreter: DSYS_SEED=%i npx vitest run hot-keys.extended',
  async (seed) => {
    const run = (flags) =>
      succeed(process.execPath, [...flags, 'hot-keys.mjs', String(seed)], { cwd: import.meta.dirname });
    const [optimized, interpreted] = await Promise.all([run(OPTIMIZED), run(INTERPRETED)]);
    expect(optimized).toBe(interpreted);
  },
);
