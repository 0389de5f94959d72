/** Tests that are too slow for `npm test`. */
import './explore.test.js';
