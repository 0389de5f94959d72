/** Prints how many seeds of each profile find each bug. A profile that finds none should be generated less often. */
import { describe, expect, test } from 'vitest';
import { simulate } from '../src/index.ts';
import { forgetfulPings, hastyPings } from './pings.ts';
import { allHold, seeds } from './seeds.ts';
import { BROKEN, OPTIONS, RIGHT } from './systems/all.ts';

const SCALE = Number(process.env['DSYS_SCALE'] ?? 1);

describe('small correct protocols', () => {
  test.each(RIGHT.map((system) => [system.name, system] as const))('%s holds in many seeds', (_name, system) => {
    allHold(system, { ...OPTIONS, operations: 200 }, seeds(1_000, 1_000 + 100 * SCALE));
  });
});

test('random simulation finds every injected bug', () => {
  const rows: Record<string, string> = {};
  const options = { operations: 100_000, maxUs: 30_000_000, recoveryUs: 0 };
  const all = [
    ...BROKEN.map((system) => ({ system, options: OPTIONS })),
    ...[hastyPings, forgetfulPings].map((system) => ({ system, options })),
  ];
  for (const [i, { system, options }] of all.entries()) {
    const kills = { harsh: 0, mild: 0 };
    const runs = { harsh: 0, mild: 0 };
    for (let seed = 1; seed <= 40 * Math.max(1, SCALE); seed++) {
      const { violation, profile } = simulate(system as (typeof BROKEN)[0], { ...options, seed });
      const kind = profile.name as keyof typeof kills;
      runs[kind]++;
      if (violation !== null) kills[kind]++;
    }
    const name = i === all.length - 2 ? 'hasty pings' : i === all.length - 1 ? 'forgetful pings' : system.name;
    rows[name] = `harsh ${kills.harsh}/${runs.harsh}, mild ${kills.mild}/${runs.mild}`;
    expect(kills.harsh + kills.mild, name).toBeGreaterThan(0);
  }
  console.log(
    Object.entries(rows)
      .map(([name, row]) => `${name}: ${row}`)
      .join('\n'),
  );
});
