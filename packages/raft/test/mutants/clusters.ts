import type { Row } from '@dsys/mutation-kit';

const CLUSTERS = ['test/cluster-uid.test.ts'];

/** Two clusters of one name, of which the nodes meet (G2): equal index and term are taken for equal entries. */
export const clusters: readonly Row[] = [
  {
    id: 'G2',
    sentence: 'A node follows the leader of another cluster, though it knows its own.',
    file: 'src/cluster-uid.ts',
    find: '      : isSettled || (message',
    replace: '      : (message',
    killedBy: CLUSTERS,
    regression: 'G2: a node refuses the leader of another cluster, with its term, and says so once',
  },
  {
    id: 'G2a',
    sentence: 'A restart forgets which cluster a node is of.',
    file: 'src/durability.ts',
    find: '  s.settledNumber !== 0 && !last.hasNumber &&',
    replace: '  s.settledNumber < 0 && !last.hasNumber &&',
    killedBy: CLUSTERS,
    regression: 'G2: a node that comes back knows which cluster it is of, before it leads or hears anybody',
  },
  {
    id: 'G2b',
    sentence: 'A snapshot forgets which cluster it is of.',
    file: 'src/cluster-uid.ts',
    find: "(clusterNumber === 0 ? ''",
    replace: "(clusterNumber >= 0 ? ''",
    killedBy: CLUSTERS,
    regression: 'G2: a snapshot of another cluster is refused, and a node’s own keeps the number',
  },
  {
    id: 'G2c',
    sentence: 'First entries are taken for equal, whatever members first nodes were told.',
    file: 'src/cluster-uid.ts',
    find: '  if (index !== 1 || !isFirstUnproven(s)) return false;',
    replace: '  if (index !== 0 || !isFirstUnproven(s)) return false;',
    killedBy: CLUSTERS,
    regression: 'G2: take those of the leader that they follow, and have its log from the first entry on',
  },
  {
    id: 'G2d',
    sentence: 'A node goes from one leader to another in the same term.',
    file: 'src/cluster-uid.ts',
    find: '  return heard !== 0 && heard !== number;',
    replace: '  return heard < 0;',
    killedBy: CLUSTERS,
    regression: 'G2: two leaders in one term are of two clusters, and a node stays with the one that it heard',
  },
  {
    id: 'G2e',
    sentence:
      'A leader that has forgotten the number of its cluster gives it another, and those who know the first refuse it.',
    file: 'src/leader.ts',
    find: '  if (known != null) takeNumber(s, known);\n  else if',
    replace: '  if',
    killedBy: CLUSTERS,
    regression: 'G2: a leader that has forgotten the number takes that of its members, and gives no other',
    unshowable: 'In simulated worlds no node runs the first release, whose snapshots forget the number.',
  },
];

/** Members with other limits, as in the middle of a rolling change. */
export const capacities: readonly Row[] = [
  {
    id: 'R46',
    sentence: 'A leader takes a command that others can’t hold, and commits nothing any more.',
    file: 'src/entry-size-limit.ts',
    find: 'if (entryBytes < most) most = entryBytes;',
    replace: 'if (entryBytes < 0) most = entryBytes;',
    killedBy: ['test/capacity.test.ts'],
    regression: 'R46: a command that one member can’t take is refused, and the next small one is applied',
    unshowable: 'Disks and frames of simulated worlds take entries of any size.',
  },
];
