/** Searches that are too slow for `npm test`. */
import './paxos-core.test.js';
