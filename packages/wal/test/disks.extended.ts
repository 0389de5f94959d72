/** Runs the cases that are too slow for `npm test`. */
import './disks.test.js';
