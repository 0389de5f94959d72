/** Runs the extended tests that `npm test` omits. */
import './packed.built.js';
