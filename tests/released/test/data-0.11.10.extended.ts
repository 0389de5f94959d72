/** The current code reads exactly what release 0.11.10 read from its directories, and continues to write. */
import { describe } from 'vitest';
import { testClusters } from './cluster-tests.ts';
import { testData } from './data-tests-0.8.0.ts';
import { useReleasedData } from './released-data.ts';
import { testSafetyMark } from './safety-mark-tests.ts';
import { KINDS } from './standard-clusters.ts';

describe('a cluster of each kind', () => testClusters(useReleasedData('0.11.10'), KINDS));

describe('the samples of 0.8.0', () => testData('0.11.10'));

describe('a safety mark', () => testSafetyMark('0.11.10'));
