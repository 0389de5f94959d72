/** Below format level 5, release 64404c1f can take over a whole cluster that the current code has created. */
import { describe } from 'vitest';
import { apis } from './apis-64404c1f.js';
import { THREE } from './clusters-89dfd511.js';
import { testServices } from './upgrade-tests-64404c1f.js';

describe('a rollback of all members', () =>
  testServices({
    apis,
    createdBy: 'current',
    createdAtLevel: 4,
    steps: THREE.map((id) => [id, { version: 'released' }, 4]),
  }));
