/** Runs the extended tests that `npm test` omits. */
import './world.test.js';
