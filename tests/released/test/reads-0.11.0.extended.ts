/** Reads stay linearizable while nodes of release 0.11.0 and current ones depose each other. */
import { apis } from './apis-0.11.0.js';
import { testReads } from './read-tests.js';

testReads(apis);
