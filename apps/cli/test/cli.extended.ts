/** Tests that are too slow for `npm test`. */
import './cli.built.js';
