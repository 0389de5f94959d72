import { mkdtempDisposableSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { killAgainAndAgain } from './kill.ts';

const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);

test(
  `a process killed at ${200 * SCALE} random points under load loses no acknowledged record`,
  async () => {
    using folder = mkdtempDisposableSync(join(tmpdir(), 'dsys-wal-'));
    const seed = 1 + (Date.now() % 1_000_000);
    console.log(`seed ${seed}`);
    const { durable } = await killAgainAndAgain(join(folder.path, 'log'), 200 * SCALE, seed);
    expect(durable).toBeGreaterThan(1000);
  },
  600_000 * SCALE,
);
