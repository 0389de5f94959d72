/**
 * Programs that are new or rewritten in release 0.6.0. Its other examples are only type-checked, because they changed
 * little, need a database server, or take long.
 */
import { testDeploymentExample } from './deployment-tests.js';
import { testCompilation, testPrograms } from './program-tests.js';

testPrograms('0.6.0', {
  examples: {
    // Whether a request times out depends on the machine's load.
    'hash-ring/load-balancer/main.ts': /\ns1 removed: .+\n\d+ requests: 0 wrong, .+$/,
    'hash-ring/rooms/main.ts': /used twice: 0\nacknowledged messages that were lost: 0 of \d+$/,
  },
  spawned: ['hash-ring/load-balancer/node.ts', 'hash-ring/rooms/node.ts'],
  pages: 10,
});

testCompilation('0.6.0');

testDeploymentExample('0.6.0');
