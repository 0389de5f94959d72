/** The current code reads exactly what release 0.11.10 read from its directories, and continues to write. */
import { describe } from 'vitest';
import { testClusters } from './cluster-tests.js';
import { testData } from './data-tests-0.8.0.js';
import { useReleasedData } from './released-data.js';
import { testSafetyMark } from './safety-mark-tests.js';
import { KINDS } from './standard-clusters.js';

describe('a cluster of each kind', () => testClusters(useReleasedData('0.11.10'), KINDS));

describe('the samples of 0.8.0', () => testData('0.11.10'));

describe('a safety mark', () => testSafetyMark('0.11.10'));
