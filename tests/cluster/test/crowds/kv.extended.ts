/** The rows of the embedded key-value store in the table of crowds. */
import { describe } from 'vitest';
import { KV_CROWDS } from './crowds.ts';
import { testCrowd } from './table.ts';

describe.each(Object.entries(KV_CROWDS))('%s', (_, crowd) => testCrowd(crowd));
