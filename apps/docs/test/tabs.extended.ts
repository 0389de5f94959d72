/** What `npm test` has no time for. */
import './tabs.built.js';
