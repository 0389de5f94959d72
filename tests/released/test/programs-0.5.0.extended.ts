/**
 * Programs that are new or rewritten in release 0.5.0. Its other examples are only type-checked, because they changed
 * little, need a database server, or take long.
 */
import { expect, test } from 'vitest';
import { unpackPrograms } from './archive.js';
import { testCompilation, testPrograms } from './program-tests.js';
import { ReleasedPrograms } from './released-programs.js';

testPrograms('0.5.0', {
  examples: {
    'discover-caches.ts': /\n0 of \d+ requests had a wrong result$/,
    // Whether a request times out depends on the machine's load.
    'load-balancer/main.ts': /\ns1 removed: .+\n\d+ requests: 0 wrong, .+$/,
    'shared-ledger/main.ts': 'n1 is back, n4 is gone; bolt has 125',
  },
  spawned: ['load-balancer/node.ts', 'shared-ledger/node.ts'],
  pages: 25,
});

test.each(['usage/pool.ts', 'usage/custom-transport.ts'])('%s prints its documented output', async (file) => {
  const programs = new ReleasedPrograms(unpackPrograms('0.5.0'), [file]);
  expect(await programs.runPages([file])).toEqual({ mismatches: [], unknownOptions: [] });
});

testCompilation('0.5.0');
