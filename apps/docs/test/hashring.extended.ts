/** What `npm test` has no time for. */
import './hashring.built.js';
