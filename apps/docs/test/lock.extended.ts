/** What `npm test` has no time for. */
import './lock.built.js';
