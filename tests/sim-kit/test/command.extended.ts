/** What `npm test` has no time for. */
import './command.test.js';
