/** Simulations that are too slow for `npm test`. */
import './systems.test.js';
