/** The rows of the embedded key-value store in the table of crowds. */
import { describe } from 'vitest';
import { KV_CROWDS } from './crowds.js';
import { testCrowd } from './table.js';

describe.each(Object.entries(KV_CROWDS))('%s', (_, crowd) => testCrowd(crowd));
