/** Randomized simulation with many seeds, including the coverage assertions. */
import { testManySeeds } from '@dsys/scenario-kit/seeds';
import { CLUSTERS } from './seeds.ts';

testManySeeds(CLUSTERS, 250);
