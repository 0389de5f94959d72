/** The laws that every protocol keeps, on Raft: with snapshots at every turn, alone, and as its options vary. */
import { subject, testLaws } from './conformance.js';

testLaws({
  'three nodes that take snapshots all the time': subject({ snapshotAfterBytes: 100, keepBytes: 50, chunkBytes: 16 }),
  'three nodes with leases': subject({ leaseReads: { maxDriftPpm: 0 } }),
  'three nodes that never ask before they stand': subject({ preVote: false, checkQuorum: false }),
  'one node': subject({ snapshotAfterBytes: 100 }, 1),
});
