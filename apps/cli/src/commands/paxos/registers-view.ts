import type { CasOperatorStatus } from '@dsys/paxos/operator';
import { healthText } from '../../shared/health.js';
import { showText } from '../../shared/key.js';
import { count } from '../../shared/table.js';
import type { View } from './view.js';

/** The status table for CASPaxos. */
export function registersView(nodes: readonly CasOperatorStatus[]): View<CasOperatorStatus> {
  const voters = nodes.filter(({ votes }) => votes).length;
  return {
    head: `registers ${showText(nodes[0]!.cluster)}: ${voters} of the ${count(nodes.length)} nodes here vote`,
    isAgreed: true,
    columns: [
      { title: 'node' },
      { title: 'votes' },
      { title: 'keys', align: 'right' },
      { title: 'deleted', align: 'right' },
      { title: 'waiting', align: 'right' },
      { title: 'health' },
    ],
    row({ id, votes, keys, deletedKeys, waiting, health }) {
      return [showText(id), votes ? 'yes' : 'no', ...[keys, deletedKeys, waiting].map(count), healthText(health)];
    },
  };
}
