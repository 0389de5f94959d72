/** What `npm test` has no time for. */
import './mutants.test.js';
