/** The current code reads exactly what release 0.10.0 read from its directories, and continues to write. */
import { describe } from 'vitest';
import { testData } from './data-tests-0.8.0.ts';
import { testSafetyMark } from './safety-mark-tests.ts';

describe('the samples of 0.8.0', () => testData('0.10.0'));

describe('a safety mark', () => testSafetyMark('0.10.0'));
