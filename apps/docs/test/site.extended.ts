/** What `npm test` has no time for. */
import './site.built.js';
