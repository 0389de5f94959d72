/** What `npm test` has no time for. */
import './generals.built.js';
