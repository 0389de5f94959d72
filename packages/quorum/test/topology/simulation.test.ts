/** A few seeds of the topology simulation. `simulation.long.ts` runs many, and checks the coverage. */
import { expect, test } from 'vitest';
import { simulate } from './simulation.ts';

const only = process.env['DSYS_SEED'];

test.each(only === undefined ? [1, 2, 3, 4] : [Number(only)])(
  'seed %i: no write is lost, and every change finishes',
  { tags: 'extended' },
  (seed) => {
    expect(() => simulate(seed)).not.toThrow();
  },
);
