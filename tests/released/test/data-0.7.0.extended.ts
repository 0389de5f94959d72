/** The current code reads exactly what release 0.7.0 read from its directories and backups, and continues to write. */
import { testSamples } from './data-tests-0.6.0.ts';
import { useReleasedData } from './released-data.ts';
import { TWO_STATEMENTS } from './sqlite-example.ts';
import { testSqlite } from './sqlite-tests.ts';

const data = useReleasedData('0.7.0');

testSamples(data);

testSqlite(data, [
  { name: 'sqlite-snapshot', description: 'a snapshot and later entries' },
  { name: 'sqlite-two-statements', description: 'an operation with two statements', addition: TWO_STATEMENTS },
]);
