/** What `npm test` has no time for. */
import './multi-paxos.built.js';
import './multi-paxos.test.js';
