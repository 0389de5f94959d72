/** What `npm test` has no time for. */
import './explore.built.js';
import './explore.test.js';
