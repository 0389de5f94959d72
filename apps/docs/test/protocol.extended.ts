/** What `npm test` has no time for. */
import './protocol.built.js';
