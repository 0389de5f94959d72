/** The current code reads exactly what release 0.9.0 read from its directories, and continues to write. */
import { testData } from './data-tests-0.8.0.ts';

testData('0.9.0');
