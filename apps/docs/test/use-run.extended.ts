/** What `npm test` has no time for. */
import './use-run.test.js';
