import { expectProgress } from '@dsys/scenario-kit/seeds';
import { test } from 'vitest';
import { systems } from '../sim/copies.systems.ts';

test.each(Object.entries(systems))('%s passes its first seeds', (_, scenario) => expectProgress(scenario, 8), 600_000);
