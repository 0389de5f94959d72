import type { OperatorStatus } from '@dsys/quorum/operator';
import type { CommandSpec } from '../../shared/command.js';
import { EXIT } from '../../shared/exit.js';
import { showText } from '../../shared/key.js';
import { type Found, type OperatorOptions, optionsToAsk } from '../../shared/operators.js';
import { count, table } from '../../shared/table.js';
import { membersOf, operatorsOf } from './store.js';

/** `dsys quorum status`: shows the state of each node. */
export const statusCommand: CommandSpec<OperatorOptions> = {
  name: 'status',
  summary: 'show each node’s ring, key count, hint count and health',
  description:
    'Queries all listed nodes concurrently. Exits with 1 if a node is unreachable or not ready, or if two membership changes ' +
    'conflict and an operator must choose between them.',
  options: optionsToAsk('quorum'),
  json: 'one JSON object per node: kind "dsys-quorum-status"; with "problem" for an unreachable node',
  examples: [['dsys quorum status --url http://localhost:9101,http://localhost:9102', 'check the store’s health']],
  async run(context, { json = false, ...options }) {
    const found = await operatorsOf(context, options).survey();
    const conflict = found.flatMap(({ status }) => status?.ring.conflicts ?? []).at(0);
    if (json)
      for (const each of found) {
        const unreached = { kind: 'dsys-quorum-status', version: 1, url: each.url, ...('problem' in each ? each : {}) };
        await context.writeJson(each.status === null ? unreached : { ...each.status, url: each.url });
      }
    else {
      await context.write(`${headOf(found)}\n\n`);
      const columns = [
        { title: 'node' },
        { title: 'ring', align: 'right' },
        { title: 'change' },
        { title: 'keys', align: 'right' },
        { title: 'for others', align: 'right' },
        { title: 'health' },
      ] as const;
      await context.write(table(context, columns, found.map(rowOf)));
      if (conflict !== undefined) {
        const others = conflict.map((id) => showText(id)).join(', ');
        const said = `Two operators have asked for different nodes: also for ${others}. Nothing moves until one of the commands is repeated with --replace-pending.`;
        await context.write(`\n${context.wrapped(said)}`);
      }
    }
    return conflict === undefined && found.every(({ status }) => status?.health.ready) ? EXIT.ok : EXIT.finding;
  },
};

function headOf(found: readonly Found<OperatorStatus>[]): string {
  const [latest] = membersOf(found);
  if (latest === undefined) return 'no node of a store can be reached';
  const { cluster, ring } = latest.status;
  const next = ring.next === null ? '' : `, to be ${ring.next.map((id) => showText(id)).join(', ')}`;
  return `store ${showText(cluster)}: ${ring.nodes.map((id) => showText(id)).join(', ')}${next}`;
}

function rowOf(each: Found<OperatorStatus>): string[] {
  if (each.status === null) return [each.url, '–', '–', '–', '–', each.problem];
  const { id, ring, keys, hints, health } = each.status;
  const reasons = health.reasons.map(({ detail }) => detail);
  const toMove = ring.toMove > 0 ? `, ${count(ring.toMove)} messages to send` : '';
  return [
    showText(id),
    count(ring.version),
    ring.step === 'rest' ? '–' : `${ring.step}${toMove}`,
    count(keys),
    count(hints),
    reasons.length === 0 ? 'ready' : `${health.live ? 'NOT READY' : 'DEAD'}: ${reasons.join('; ')}`,
  ];
}
