/** A rolling upgrade to a mock next release. */
import { runSeeds } from '@dsys/scenario-kit/seeds';
import { expect, test } from 'vitest';
import { clusterOf, RUN } from '../sim/cluster.ts';
import { system } from '../sim/pbft-upgrades.system.ts';
import { mockUpgrade, needsNewer } from '../src/entry-points/upgrade-testing.ts';
import { NewerDisk, pbft, readDisk } from '../src/index.ts';
import { RECORDS } from './samples.ts';
import { SETTINGS } from './seeds.ts';

const { older, newer } = mockUpgrade(clusterOf(4));
const recovery = { id: 'n1', boot: 2, appliedIndex: 0, nextPosition: 2, snapshots: [], damage: null };

test('replicas of two releases agree on one order, and upgraded replicas use version 2 with each other', () => {
  const half: typeof system = { ...system, software: (id) => (id < 'n3' ? newer : older) };
  const { failure, totals } = runSeeds(half, { ...SETTINGS, ...RUN, operations: 60, recoveryUs: 500_000 }, 1, 1);
  expect(failure).toBeNull();
  expect(totals.sometimes['a message of version 2 is delivered']).toBeGreaterThan(0);
});

test('storage written by the next release is rejected with an error that names the remedy', () => {
  const records = newer
    .encodeRecords([{ ...RECORDS['identity']!, version: 2 } as never])
    .map((bytes) => ({ position: 1, bytes }));
  expect(needsNewer(records)).toBe(true);
  expect(() => pbft(clusterOf(4)).recover({}, recovery, records, 0)).toThrow(NewerDisk);
  expect(() => readDisk(records)).toThrow(/restart with the newer release/);
});
