import { unreachable } from '@dsys/codec';
import type { CasOperatorStatus, LogOperatorStatus, OperatorStatus } from '@dsys/paxos/operator';
import type { CommandSpec } from '../../shared/command.ts';
import { usageError } from '../../shared/exit.ts';
import { bestOf } from '../../shared/log-nodes.ts';
import {
  accessProblemOf,
  connectionOptionsFor,
  type Found,
  type OperatorOptions,
  Operators,
} from '../../shared/operators.ts';
import { reportStatus, type View } from '../../shared/status.ts';
import { invitedText } from '../log/invited-text.ts';
import { decisionView } from './decision-view.ts';
import { logView } from './log-view.ts';
import { epochOf } from './operators.ts';
import { registersView } from './registers-view.ts';

type AnyStatus = OperatorStatus | LogOperatorStatus | CasOperatorStatus;

/** `dsys paxos status`: shows the state of each node, of any kind. */
export const statusCommand: CommandSpec<OperatorOptions> = {
  name: 'status',
  summary: 'show each node’s progress and health, and the decision, leader or registers',
  description:
    'Queries all listed nodes of one instance or cluster concurrently. Exits with 1 if a node is unreachable or not ' +
    'ready, if nodes report different decisions, if there are two leaders, or if two processes use the same node id. An undecided instance ' +
    'is not an error, because a value may not have been proposed yet.',
  options: connectionOptionsFor('paxos'),
  json:
    'one JSON object per node: kind "dsys-paxos-status" (decision in hexadecimal), "dsys-multi-paxos-status" or ' +
    '"dsys-cas-register-status"; with "problem" for a node that can’t be reached',
  examples: [
    [
      'dsys paxos status --url http://localhost:9101,http://localhost:9102',
      'show the decision and which nodes have learned it',
    ],
  ],
  async run(context, { json = false, ...options }) {
    const kinds = ['paxos', 'multi-paxos', 'cas-register'];
    const operators = new Operators<AnyStatus>(context, 'paxos', options, kinds);
    const found = await operators.survey();
    const view = viewOf(found);
    const invited = json ? '' : await invitedText(operators, found);
    return reportStatus(context, { family: 'paxos', json }, found, { ...view, foot: (view.foot ?? '') + invited });
  },
};

function viewOf(found: readonly Found<AnyStatus>[]): View<AnyStatus> {
  const nodes = found.flatMap(({ status }) => (status === null ? [] : [status]));
  const [kind, other] = new Set(nodes.map((node) => node.kind));
  if (other !== undefined) {
    throw usageError(
      'the URLs belong to different kinds of Paxos node',
      'Pass only the URLs of one instance, log or register group.',
    );
  }

  switch (kind) {
    case undefined:
      return {
        head: accessProblemOf(found) ?? 'no node can be reached',
        isAgreed: true,
        columns: [{ title: 'node' }],
        row: () => [],
      };
    case 'dsys-paxos-status':
      return decisionView(nodes as OperatorStatus[]);
    case 'dsys-multi-paxos-status':
      return logView(nodes as LogOperatorStatus[], bestOf(found as Found<LogOperatorStatus>[], epochOf)!);
    case 'dsys-cas-register-status':
      return registersView(nodes as CasOperatorStatus[]);
    default:
      return unreachable(kind);
  }
}
