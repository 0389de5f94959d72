/** Tests that are too slow for `npm test`. */
import './caspaxos.test.js';
