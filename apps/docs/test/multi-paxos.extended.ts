/** Tests that are too slow for `npm test`. */
import './multi-paxos.test.js';
