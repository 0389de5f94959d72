/** What `npm test` has no time for. */
import './caspaxos.built.js';
import './caspaxos.test.js';
