/** What `npm test` has no time for. */
import './search.built.js';
