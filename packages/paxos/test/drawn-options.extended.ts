import { expectOptionsToWork } from '@dsys/scenario-kit/seeds';
import { test } from 'vitest';
import { systems } from '../sim/options.systems.ts';

test.each(Object.entries(systems))('%s: a configuration is refused or works', { timeout: 600_000 }, (_name, scenario) =>
  expectOptionsToWork(scenario, 10),
);
