/** What `npm test` has no time for. */
import './raft.built.js';
import './raft.test.js';
