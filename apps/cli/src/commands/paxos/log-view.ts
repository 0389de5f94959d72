import type { LogOperatorStatus } from '@dsys/paxos/operator';
import { showText } from '../../shared/key.ts';
import type { View } from '../../shared/status.ts';
import { count, plural } from '../../shared/table.ts';
import { serviceText } from '../log/service-text.ts';
import { shownBallot } from './value-text.ts';

/** The status table for Multi-Paxos. `best` is the most up-to-date node. */
export function logView(nodes: readonly LogOperatorStatus[], best: LogOperatorStatus): View<LogOperatorStatus> {
  const { cluster, leader, members } = best;
  const voters = members === null ? 'members not known' : plural(members.voters.length, 'voter');
  const learning = members === null || members.learners.length === 0 ? '' : `, ${members.learners.length} learning`;

  // Count a node once even if two URLs reach it.
  const leaders = [...new Set(nodes.flatMap(({ role, id }) => (role === 'leader' ? [id] : [])))];
  const leaderText = leader === null ? 'NO LEADER' : `leader ${showText(leader)}`;
  return {
    head:
      `log ${showText(cluster)}: ${leaderText}, ${voters}${learning}` +
      (leaders.length < 2 ? '' : `\n${leaders.map((id) => showText(id)).join(' and ')} each claim to be the leader`),
    isAgreed: leaders.length < 2,
    foot: serviceText(nodes),
    columns: [
      { title: 'node' },
      { title: 'role' },
      { title: 'ballot' },
      { title: 'applied', align: 'right' },
      { title: 'chosen', align: 'right' },
      { title: 'log', align: 'right' },
    ],
    row({ id, role, ballot, appliedIndex, chosenIndex, lastIndex }) {
      const numbers = [appliedIndex, chosenIndex, lastIndex].map(count);
      return [showText(id), role, ballot === null ? '–' : shownBallot(ballot), ...numbers];
    },
  };
}
