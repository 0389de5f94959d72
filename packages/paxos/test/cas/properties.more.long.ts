/** What `npm test` has no time for. */
import './properties.test.js';
