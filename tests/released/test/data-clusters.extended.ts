/** Every kind of cluster of the earlier releases opens while a member is down. */
import { describe } from 'vitest';
import { testClusters } from './cluster-tests.ts';
import { useReleasedData } from './released-data.ts';
import { KINDS } from './standard-clusters.ts';

describe('0.1.0', () => testClusters(useReleasedData('0.1.0'), ['raft', 'paxos', 'kv', 'quorum']));

describe('0.4.0', () => testClusters(useReleasedData('0.4.0'), ['raft', 'paxos', 'kv', 'shards', 'quorum']));

describe.each(['0.5.0', '0.6.0', '0.7.0', '0.8.0', '0.9.0', '0.10.0', '0.11.0'] as const)('%s', (release) =>
  testClusters(useReleasedData(release), KINDS),
);
