import { expect, test } from 'vitest';
import { simulate } from './simulation.ts';

test('100 seeds: no write is lost, and every change finishes', () => {
  for (let seed = 100; seed < 200; seed++) expect(() => simulate(seed)).not.toThrow();
});
