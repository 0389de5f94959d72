import type { Row } from '@dsys/mutation-kit';

const CLUSTERS = ['test/membership/cluster-uid.test.ts'];

/** Nodes of two clusters with the same name meet (G2), and equal index and term are mistaken for equal entries. */
export const clusters: readonly Row[] = [
  {
    id: 'G2',
    sentence: 'A node with a settled UID follows the leader of another cluster.',
    file: 'src/membership/cluster-uid.ts',
    find: '      : isSettled || (message',
    replace: '      : (message',
    killedBy: CLUSTERS,
    regression: 'G2: a node rejects another cluster’s leader and its term, and emits one event',
  },
  {
    id: 'G2a',
    sentence: 'A restart loses the cluster UID.',
    file: 'src/storage/durability.ts',
    find: '  s.settledUid !== 0 && !last.hasNumber &&',
    replace: '  s.settledUid < 0 && !last.hasNumber &&',
    killedBy: CLUSTERS,
    regression: 'G2: a restarted node knows its cluster UID before it contacts any leader',
  },
  {
    id: 'G2b',
    sentence: 'A snapshot loses the cluster UID.',
    file: 'src/membership/cluster-uid.ts',
    find: "(clusterNumber === 0 ? ''",
    replace: "(clusterNumber >= 0 ? ''",
    killedBy: CLUSTERS,
    regression: 'G2: another cluster’s snapshot is rejected, and a local snapshot keeps the UID',
  },
  {
    id: 'G2c',
    sentence: 'First entries are assumed equal, even if the initial members had different member lists.',
    file: 'src/membership/cluster-uid.ts',
    find: '  if (index !== 1 || !isFirstUnproven(s)) return false;',
    replace: '  if (index !== 0 || !isFirstUnproven(s)) return false;',
    killedBy: CLUSTERS,
    regression: 'G2: adopt their leader’s list and its log from the first entry',
  },
  {
    id: 'G2d',
    sentence: 'A node switches between two leaders in the same term.',
    file: 'src/membership/cluster-uid.ts',
    find: '  return leaderUid !== 0 && leaderUid !== number;',
    replace: '  return leaderUid < 0;',
    killedBy: CLUSTERS,
    regression: 'G2: a node stays with the first of two leaders in the same term',
  },
  {
    id: 'G2e',
    sentence: 'A leader that has lost the cluster UID assigns a new one, which the other members reject.',
    file: 'src/election/leader.ts',
    find: '  if (known != null) {\n    adoptUid(s, known);\n  } else if',
    replace: '  if',
    killedBy: CLUSTERS,
    regression: 'G2: a leader that has lost the UID adopts it from its members',
    unshowable: 'No simulated node runs the first release, whose snapshots drop the UID.',
  },
  {
    id: 'R52',
    sentence: 'An initial member that restarts with only entry 1 never catches up, because its rejection looks stale.',
    file: 'src/replication/replication.ts',
    find: '    if (result.rejectedIndex === 1) resendFirstEntry(s, from, progress, out);\n',
    replace: '',
    killedBy: CLUSTERS,
    regression: 'R52: it catches up after a restart',
    systems: ['raft-lasting'],
  },
  {
    id: 'R52a',
    sentence: 'The leader compacts entry 1 alone, so that such a member gets neither that entry nor a snapshot.',
    file: 'src/snapshots/compaction.ts',
    find: '  if (index === 1) return;\n',
    replace: '',
    killedBy: CLUSTERS,
    regression: 'R52: it catches up after a restart, although the leader has taken a snapshot',
    systems: ['raft-lasting'],
  },
];

/** Members with different size limits, as during a rolling configuration change. */
export const capacities: readonly Row[] = [
  {
    id: 'R46',
    sentence: 'A leader accepts a command that other members cannot store, and never commits again.',
    file: 'src/replication/entry-size-limit.ts',
    find: 'if (entryBytes < maxBytes) maxBytes = entryBytes;',
    replace: 'if (entryBytes < 0) maxBytes = entryBytes;',
    killedBy: ['test/replication/capacity.test.ts'],
    regression: 'R46: a command above one member’s limit is rejected, and the next small command is applied',
    unshowable: 'Simulated disks and frames accept entries of any size.',
  },
];
