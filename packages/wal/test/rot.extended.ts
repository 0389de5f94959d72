/** Runs the cases that are too slow for `npm test`. */
import './rot.test.js';
