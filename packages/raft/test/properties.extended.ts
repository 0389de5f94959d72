/** The protocol conformance tests with frequent snapshots, a single node and other options. */
import { testConformance } from '@dsys/scenario-kit/conformance';
import { subject } from './conformance.ts';

testConformance({
  'three nodes that take snapshots all the time': subject({ snapshotAfterBytes: 100, keepBytes: 50, chunkBytes: 16 }),
  'three nodes with leases': subject({ leaseReads: { maxDriftPpm: 0 } }),
  'three nodes without pre-vote and check-quorum': subject({ preVote: false, checkQuorum: false }),
  'one node': subject({ snapshotAfterBytes: 100 }, 1),
});
