import type { OperatorStatus } from '@dsys/pbft/operator';
import type { CommandSpec } from '../../shared/command.ts';
import { showText } from '../../shared/key.ts';
import {
  accessProblemOf,
  connectionOptionsFor,
  type Found,
  type OperatorOptions,
  Operators,
} from '../../shared/operators.ts';
import { reportStatus } from '../../shared/status.ts';
import { count } from '../../shared/table.ts';

/** `dsys pbft status`: shows the state of each replica. */
export const statusCommand: CommandSpec<OperatorOptions> = {
  name: 'status',
  summary: 'show each replica’s view, progress and health',
  description:
    'Queries all listed replicas concurrently. Any replica may be Byzantine, so trust only your own replica. Exits with 1 ' +
    'if a replica is unreachable or not ready, if no view has a quorum, or if two processes use the same replica id.',
  options: connectionOptionsFor('pbft'),
  json: 'one JSON object per replica: kind "dsys-pbft-status"; with "problem" for an unreachable replica',
  examples: [
    ['dsys pbft status --url http://localhost:9101', 'check your own replica'],
    [
      'dsys pbft status --url https://10.0.0.1:9101 --cert me.crt --key me.key --ca ca.crt',
      'replicas that require a client certificate',
    ],
  ],
  async run(context, { json = false, ...options }) {
    const found = await new Operators<OperatorStatus>(context, 'pbft', options).survey();
    const split = splitOf(found);
    return reportStatus(context, { family: 'pbft', json }, found, {
      head: [headOf(found), ...(split === null ? [] : [split])].join('\n'),
      isAgreed: split === null,
      columns: [
        { title: 'replica' },
        { title: 'view', align: 'right' },
        { title: 'primary' },
        { title: 'executed', align: 'right' },
        { title: 'checkpoint', align: 'right' },
        { title: 'waiting', align: 'right' },
      ],
      row: rowOf,
    });
  },
};

function headOf(found: readonly Found<OperatorStatus>[]): string {
  const [first] = reachedOf(found);
  if (first === undefined) return accessProblemOf(found) ?? 'no replica can be reached';
  const epoch = first.epoch > 0 ? `, epoch ${first.epoch}` : '';
  return `cluster ${showText(first.cluster)}${epoch}: ${first.f} may lie, a decision takes ${first.quorum}`;
}

/** Reports that no view has a quorum, but only if enough replicas were queried to form one. */
function splitOf(found: readonly Found<OperatorStatus>[]): string | null {
  const reached = reachedOf(found);
  const [first] = reached;
  if (first === undefined || found.length < first.quorum) return null;
  const active = reached.filter(({ isActive }) => isActive).map(({ view }) => view);
  const largestCount = Math.max(0, ...active.map((view) => active.filter((other) => other === view).length));
  return largestCount >= first.quorum ? null : `no quorum is in one view: ${largestCount} of ${first.quorum}`;
}

const reachedOf = (found: readonly Found<OperatorStatus>[]): OperatorStatus[] =>
  found.flatMap(({ status }) => (status === null ? [] : [status]));

function rowOf({ id, view, isActive, primary, executed, stable, waiting }: OperatorStatus): string[] {
  return [
    showText(id),
    isActive ? count(view) : `waits for ${count(view)}`,
    showText(primary),
    ...[executed, stable, waiting].map(count),
  ];
}
