/**
 * Programs that are new or changed in release 0.10.0. Its other examples are only type-checked, because they start
 * unchanged programs, or are parts of them.
 */
import { testDeploymentExample } from './deployment-tests.js';
import { testCompilation, testPrograms } from './program-tests.js';

testPrograms('0.10.0', { examples: { 'advanced/ping-counter/main.ts': 'it is back, in boot 2: 5' }, pages: 4 });

testCompilation('0.10.0');

testDeploymentExample('0.10.0');
