/** Repeats the tests of membership, restore, repair and releases on clusters whose log passes index 2^32 during the test. */
import { beforeAll, describe, expect, test } from 'vitest';
import { startClustersAt } from './old-cluster.js';
import { PROTOCOL_NAMES, scenario } from './scenario.js';

/** A start takes about this many entries. */
const FIRST_INDEX = 2 ** 32 - 12;

const SUITES = [
  './membership.test.ts',
  './membership-guarantees.test.ts',
  './learners.test.ts',
  './lost-log.test.ts',
  './missed-changes.test.ts',
  './restore.test.ts',
  './repair.test.ts',
  './releases.test.ts',
  './shards.test.ts',
  './shards-guarantees.test.ts',
  '../../../packages/kv/test/operations.test.ts',
  '../../../packages/kv/test/missed-change.test.ts',
  '../../../packages/kv/test/hash-check.test.ts',
  '../../../packages/kv/test/driver-restore.test.ts',
];

beforeAll(() => startClustersAt(FIRST_INDEX));

test.each(PROTOCOL_NAMES)('P30: a cluster starts with an old log, and replaces a disk, on %s', async (protocol) => {
  const s = await scenario(protocol);
  await s.wipe('n3');
  await s.run(s.start('n3'));
  expect(s.member('n3').node.status().incarnation).toBeGreaterThan(FIRST_INDEX);
});

// The query loads a file again, even if this worker has run it on new clusters.
describe.each(SUITES)('%s', async (file) => {
  await import(/* @vite-ignore */ `${file}?old`);
});
