/**
 * Programs that are new or rewritten in release 94422cc9. Its other examples are only type-checked, because they changed
 * little, need a database server, or take long.
 */
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { program, ROOT } from '../../../scripts/check/program.js';
import { testPrograms } from './program-tests.js';
import { ReleasedPrograms } from './released-programs.js';
import { VECTORS } from './releases.js';

testPrograms('94422cc9', {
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
  const programs = new ReleasedPrograms(VECTORS['94422cc9'], [file]);
  expect(await programs.runPages([file])).toEqual({ mismatches: [], unknownOptions: [] });
});

// The workspace's own type check covers the earlier releases. These programs would make `npm test` slower.
test('all TypeScript programs of 94422cc9 compile', async () => {
  const project = fileURLToPath(new URL('tsconfig.94422cc9.json', import.meta.url));
  const { status, output } = await program('tsc', ['-p', project], { cwd: ROOT });
  expect(status, output).toBe(0);
});
