/** What `npm test` has no time for. */
import './sketches.built.js';
