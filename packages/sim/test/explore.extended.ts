/** Model checking that is too slow for `npm test`. */
import './explore.test.js';
