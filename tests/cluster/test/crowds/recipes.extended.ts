/** The rows of locks, jobs and the other recipes in the table of crowds. */
import { describe } from 'vitest';
import { RECIPE_CROWDS } from './crowds.js';
import { testCrowd } from './table.js';

describe.each(Object.entries(RECIPE_CROWDS))('%s', (_, crowd) => testCrowd(crowd));
