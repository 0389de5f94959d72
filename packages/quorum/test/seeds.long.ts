/** Randomized simulation with many seeds, including the coverage assertions. */
import { testManySeeds } from '@dsys/scenario-kit/seeds';
import { SYSTEMS } from './seeds.ts';

testManySeeds(SYSTEMS, 250);
