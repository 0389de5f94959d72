/** Release 0.11.0 starts from the snapshots that the current code writes. */
import { apis } from './apis-0.11.0.js';
import { testSnapshots } from './snapshot-tests.js';

testSnapshots(apis);
