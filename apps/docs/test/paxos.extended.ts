/** What `npm test` has no time for. */
import './paxos.built.js';
