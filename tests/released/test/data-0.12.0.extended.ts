/** The current code reads exactly what release 0.12.0 read from its directories, backups and runs, and continues to write. */
import { describe } from 'vitest';
import { testClusters } from './cluster-tests.ts';
import { testSamplesOf012 } from './data-tests-0.12.0.ts';
import { testEdgeCases } from './edge-case-tests.ts';
import { useReleasedData } from './released-data.ts';
import { KINDS } from './standard-clusters.ts';

describe('a cluster of each kind', () => {
  const data = useReleasedData('0.12.0');
  testClusters(data, KINDS);
  testClusters(data, ['raft', 'paxos', 'kv', 'shards'], '-level-6');
  testClusters(data, ['pbft'], '-version-4');
});

describe("commands that depend on their level's rules", () =>
  testEdgeCases(useReleasedData('0.12.0'), ['6', '7'], ['4', '5']));

testSamplesOf012('0.12.0');
