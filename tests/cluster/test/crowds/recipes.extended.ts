/** The rows of locks, jobs and the other recipes in the table of crowds. */
import { describe } from 'vitest';
import { RECIPE_CROWDS } from './crowds.ts';
import { testCrowd } from './table.ts';

describe.each(Object.entries(RECIPE_CROWDS))('%s', (_, crowd) => testCrowd(crowd));
