import { expectOptionsToWork } from '@dsys/scenario-kit/seeds';
import { test } from 'vitest';
import { systems } from '../../sim/lasting.systems.ts';

test('kv-options: a configuration is refused or works', { timeout: 600_000 }, () =>
  expectOptionsToWork(systems['kv-options'], 10),
);
