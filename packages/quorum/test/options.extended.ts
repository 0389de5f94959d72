import { expectOptionsToWork } from '@dsys/scenario-kit/seeds';
import { test } from 'vitest';
import * as node from '../sim/quorum-options.system.ts';
import * as service from '../sim/quorum-service-options.system.ts';

test.each([
  ['QuorumNode', node],
  ['the service', service],
])('%s works with drawn options and calls', (_, scenario) => expectOptionsToWork(scenario, 4));
