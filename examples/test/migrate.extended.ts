/** Runs the extended tests that `npm test` omits. */
import './migrate.test.js';
