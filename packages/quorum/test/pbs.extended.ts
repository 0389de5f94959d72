/** Tests that are too slow for `npm test`. */
import './pbs.test.js';
