import type { OperatorStatus } from '@dsys/raft/operator';
import type { CommandSpec } from '../../shared/command.ts';
import { showText } from '../../shared/key.ts';
import { accessProblemOf } from '../../shared/operators.ts';
import { reportStatus } from '../../shared/status.ts';
import { count } from '../../shared/table.ts';
import { invitedText } from '../log/invited-text.ts';
import { serviceText } from '../log/service-text.ts';
import { contradictionsAmong } from './contradictions.ts';
import { type Found, mostUpToDate, type OperatorOptions, operatorOptions, operatorsOf } from './operators.ts';

/** `dsys raft status`: shows the state of each node. */
export const statusCommand: CommandSpec<OperatorOptions> = {
  name: 'status',
  summary: 'show each node’s role, log, protocol version and health',
  description:
    'Queries all listed nodes concurrently. Exits with 1 if a node is unreachable or not ready, if there are two leaders, ' +
    'if two processes use the same node id, if nodes disagree on the membership, or if two clusters have the same name ' +
    'but different data.',
  options: operatorOptions(),
  json: 'one JSON object per node: kind "dsys-raft-status"; with "problem" for an unreachable node',
  examples: [
    ['dsys raft status --url http://localhost:9101,http://localhost:9102', 'is the cluster healthy?'],
    [
      'dsys raft status --url https://10.0.0.1:9101 --cert me.crt --key me.key --ca ca.crt',
      'nodes that require a client certificate',
    ],
  ],
  async run(context, { json = false, ...options }) {
    const operators = operatorsOf(context, options);
    const found = await operators.survey();
    const invited = json ? '' : await invitedText(operators, found);
    const contradictions = contradictionsAmong(found);
    return reportStatus(context, { family: 'raft', json }, found, {
      head: [headOf(found), ...contradictions].join('\n'),
      isAgreed: contradictions.length === 0,
      columns: [
        { title: 'node' },
        { title: 'role' },
        { title: 'term', align: 'right' },
        { title: 'applied', align: 'right' },
        { title: 'committed', align: 'right' },
        { title: 'log', align: 'right' },
        { title: 'version' },
      ],
      row: rowOf,
      foot: serviceText(found.flatMap(({ status }) => status ?? [])) + invited,
    });
  },
};

function headOf(found: readonly Found[]): string {
  const best = mostUpToDate(found);
  if (best === null) return accessProblemOf(found) ?? 'no node can be reached';
  const { leader, members, cluster } = best;
  const { voters, learners } = members;
  const size = `${voters.length} voter${voters.length === 1 ? '' : 's'}${learners.length === 0 ? '' : `, ${learners.length} learning`}`;
  return `cluster ${showText(cluster)}: ${leader === null ? 'NO LEADER' : `leader ${showText(leader)}`}, ${size}`;
}

function rowOf({ id, role, term, appliedIndex, commitIndex, lastIndex, versions }: OperatorStatus): string[] {
  const numbers = [term, appliedIndex, commitIndex, lastIndex].map(count);
  return [showText(id), role, ...numbers, versionOf(versions)];
}

/**
 * Formats the protocol version in use. If the node must be able to read a higher version, that is shown too, because it
 * can then no longer be downgraded.
 */
const versionOf = ({ spoken, readable }: OperatorStatus['versions']): string =>
  spoken === readable ? `${spoken}` : `${spoken}, reads ${readable}`;
