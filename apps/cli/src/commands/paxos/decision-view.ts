import type { OperatorStatus } from '@dsys/paxos/operator';
import { showText } from '../../shared/key.ts';
import type { View } from '../../shared/status.ts';
import { shownBallot, shownValue } from './value-text.ts';

/** The status table for single-decree Paxos. */
export function decisionView(nodes: readonly OperatorStatus[]): View<OperatorStatus> {
  const decisions = [...new Set(nodes.flatMap(({ decision }) => decision ?? []))];
  const values = decisions.map((hex) => shownValue(Buffer.from(hex, 'hex'), 200));
  const decisionText = values.length === 0 ? 'no node has learned a decision' : `decided ${values.join(' AND ')}`;
  return {
    head: `instance ${showText(nodes[0]!.name)}: ${decisionText}`,
    isAgreed: decisions.length < 2,
    columns: [{ title: 'node' }, { title: 'decision' }, { title: 'votes' }, { title: 'highest ballot' }],
    row({ id, decision, isVoter, promised, ballot }) {
      const highest = promised ?? ballot;
      return [
        showText(id),
        decision === null ? 'not known' : 'known',
        isVoter ? 'yes' : 'no',
        highest === null ? '–' : shownBallot(highest),
      ];
    },
  };
}
