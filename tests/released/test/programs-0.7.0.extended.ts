/**
 * Programs that are new or changed in release 0.7.0. Its other examples are only type-checked, because they are parts of
 * unchanged programs, or need Redis or `node:sqlite`.
 */
import { testDeploymentExample } from './deployment-tests.js';
import { testCompilation, testPrograms } from './program-tests.js';

testPrograms('0.7.0', {
  examples: {
    'hash-ring/rooms/main.ts': /used twice: 0\nacknowledged messages that were lost: 0 of \d+$/,
    'sketches/heavy-hitters.ts': /\nany address can be queried: 10\.0\.1\.44 occurred \d+ times at most \(truth \d+\)$/,
  },
  spawned: ['hash-ring/rooms/node.ts'],
  pages: 9,
});

testCompilation('0.7.0');

testDeploymentExample('0.7.0');
