/** The rows of `connect()` in the table of crowds. */
import { describe } from 'vitest';
import { CLIENT_CROWDS } from './crowds.js';
import { testCrowd } from './table.js';

describe.each(Object.entries(CLIENT_CROWDS))('%s', (_, crowd) => testCrowd(crowd));
