/** Runs the cases that are too slow for `npm test`. */
import './npm-hashring.test.js';
