/** What `npm test` has no time for. */
import './flp.built.js';
