/** What `npm test` has no time for. */
import './check.built.js';
