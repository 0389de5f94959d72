/** Randomized simulation of each system, with coverage assertions. */
import { runSeeds, testManySeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { twoLiars } from '../sim/byzantine.systems.ts';
import { SETTINGS, SYSTEMS } from './seeds.ts';

/** The scenarios' own runs are short. These also reach high views and long backoffs. */
const LONG = { ...SETTINGS, operations: 500, maxUs: 8_000_000 };

testManySeeds([['four replicas that crash', SYSTEMS.plain, LONG]], 10);
testManySeeds([['four replicas, one of them Byzantine', SYSTEMS.liar, LONG]], 15);
testManySeeds([['seven replicas, two of them Byzantine', SYSTEMS.seven, SETTINGS]], 20);
testManySeeds(
  [
    ['a primary that delays and replays requests', SYSTEMS.slowPrimary, SETTINGS],
    ['replicas that authorize different clients', SYSTEMS.clientLists, SETTINGS],
    ['clients that restart with wrong clocks', SYSTEMS.clientRestarts, SETTINGS],
    ['bundles, and a Byzantine replica', SYSTEMS.bundles, SETTINGS],
    ['reconfigurations', SYSTEMS.reconfiguration, SETTINGS],
  ],
  30,
);

test('f + 1 Byzantine replicas fork the ledger for nearly every seed', { timeout: 600_000 }, () => {
  const found = Array.from({ length: 20 }, (_, i) =>
    runSeeds(twoLiars, { ...SETTINGS, operations: 100, recoveryUs: 500_000 }, 1 + i, 1),
  ).filter(({ failure }) => failure !== null);
  expect(found.length).toBeGreaterThanOrEqual(18);
});
