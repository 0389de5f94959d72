/** Randomized simulation with many seeds, including the coverage assertions. */
import { testManySeeds } from '@dsys/scenario-kit/seeds';
import { SINGLE } from './seeds.ts';

testManySeeds(SINGLE, 250);
