/** Randomized simulation with many seeds, including the coverage assertions. */
import { testManySeeds } from '@dsys/scenario-kit/seeds';
import { CAS } from '../seeds.ts';

testManySeeds(CAS, 300);
