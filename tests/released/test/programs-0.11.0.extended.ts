/** Programs that are new or changed in release 0.11.0. Files that are parts of unchanged programs are only type-checked. */
import { testDeploymentExample } from './deployment-tests.js';
import { testCompilation } from './program-tests.js';

testCompilation('0.11.0');

testDeploymentExample('0.11.0');
