import type { CasOperatorStatus } from '@dsys/paxos/operator';
import { showText } from '../../shared/key.ts';
import type { View } from '../../shared/status.ts';
import { count } from '../../shared/table.ts';

/** The status table for CASPaxos. */
export function registersView(nodes: readonly CasOperatorStatus[]): View<CasOperatorStatus> {
  const voters = nodes.filter(({ isVoter }) => isVoter).length;
  return {
    head: `registers ${showText(nodes[0]!.cluster)}: ${voters} of the ${count(nodes.length)} nodes here vote`,
    isAgreed: true,
    columns: [
      { title: 'node' },
      { title: 'votes' },
      { title: 'keys', align: 'right' },
      { title: 'deleted', align: 'right' },
      { title: 'waiting', align: 'right' },
    ],
    row({ id, isVoter, keys, deletedKeys, waiting }) {
      return [showText(id), isVoter ? 'yes' : 'no', ...[keys, deletedKeys, waiting].map(count)];
    },
  };
}
