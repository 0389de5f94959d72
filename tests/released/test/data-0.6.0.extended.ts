/** The current code reads exactly what release 0.6.0 read from its directories and backups, and continues to write. */
import { testSamples } from './data-tests-0.6.0.ts';
import { useReleasedData } from './released-data.ts';

testSamples(useReleasedData('0.6.0'));
