/** Randomized simulation with many seeds, including the coverage assertions. */
import { testManySeeds } from '@dsys/scenario-kit/seeds';
import { MULTI } from '../seeds.ts';

testManySeeds(MULTI, 500);
