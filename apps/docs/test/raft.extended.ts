/** Tests that are too slow for `npm test`. */
import './raft.test.js';
