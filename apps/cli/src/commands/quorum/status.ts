import type { CommandSpec } from '../../shared/command.ts';
import { showText } from '../../shared/key.ts';
import { accessProblemOf, connectionOptionsFor, type Found, type OperatorOptions } from '../../shared/operators.ts';
import { reportStatus } from '../../shared/status.ts';
import { count } from '../../shared/table.ts';
import { noMajorityError } from './majority.ts';
import { remedyOf, transfersText } from './progress.ts';
import { idsOf, isChanging, membersOf, names, type Status, StoreOperators, splitOf, unreachableFrom } from './store.ts';

/** `dsys quorum status`: shows the state of each node. */
export const statusCommand: CommandSpec<OperatorOptions> = {
  name: 'status',
  summary: 'show each node’s ring, key count, hint count and health',
  description:
    'Queries all listed nodes concurrently. Names the members that are down, even if their URLs are not listed, and shows refills, ' +
    'the nodes that a membership change is waiting for, and all warnings. Exits with 1 if a node is down, not ready, lost or being ' +
    'refilled, if a node has a warning (except about an expiring certificate or a removed node), if two membership changes conflict, ' +
    'or if the nodes belong to separate stores.',
  options: connectionOptionsFor('quorum'),
  json: 'one JSON object per node: kind "dsys-quorum-status"; with "problem" for an unreachable node',
  examples: [['dsys quorum status --url http://localhost:9101,http://localhost:9102', 'check the store’s health']],
  async run(context, { json = false, ...options }) {
    const found = await new StoreOperators(context, options).survey();
    const conflict = found.flatMap(({ status }) => status?.ring.conflicts ?? []).at(0);
    const split = splitOf(found);
    const problems = problemsOf(found);
    const hasWarnings = found.some(({ status }) => status !== null && needsAttention(status));

    return reportStatus(context, { family: 'quorum', json }, found, {
      head: (split ? [split.message, split.hint] : [headOf(found), ...problems, ...waitingOf(found)]).join('\n'),
      isAgreed: split === null && conflict === undefined && problems.length === 0 && !hasWarnings,
      foot: conflict === undefined ? '' : `\n${context.wrapped(conflictText(conflict))}`,
      columns: [
        { title: 'node' },
        { title: 'ring', align: 'right' },
        { title: 'change' },
        { title: 'keys', align: 'right' },
        { title: 'hints', align: 'right' },
        { title: 'quota', align: 'right' },
      ],
      row: rowOf,
    });
  },
};

function headOf(found: readonly Found<Status>[]): string {
  const status = membersOf(found)[0]?.status;
  if (status === undefined) return accessProblemOf(found) ?? 'no node of a store can be reached';
  const next = isChanging(status) ? `, to be ${names(idsOf(status.ring.targetMembers))}` : '';
  return `store ${showText(status.cluster)}: ${names(status.ring.nodes)}${next}`;
}

/** Returns one line for each problem of a current or joining member, whether or not its URL was listed. */
function problemsOf(found: readonly Found<Status>[]): string[] {
  const members = membersOf(found).map(({ status }) => status);
  const [latest] = members;
  if (latest === undefined) return [];

  const { nodes, next, lost, refilling } = latest.ring;
  const lines: string[] = [];
  const silent: string[] = [];
  for (const id of new Set([...nodes, ...(next ?? []), ...latest.down])) {
    const reporters = members.filter((status) => [...status.down, ...unreachableFrom(status)].includes(id));
    if (lost.includes(id)) {
      lines.push(`${showText(id)} was declared lost and is being removed`);
    } else if (reporters.length > 0) {
      lines.push(`${showText(id)} is unreachable from ${names(reporters.map(({ id }) => id))}`);
    } else if (!found.some(({ status }) => status?.id === id)) {
      silent.push(id);
    }
    if (refilling.includes(id)) lines.push(`${showText(id)} has a new disk, which its peers are refilling`);
  }

  // The peers of a node need a few seconds to notice its failure.
  if (silent.length > 0 && found.some(({ status }) => status === null)) lines.push(`no status from ${names(silent)}`);
  const errors = members.map((status) => noMajorityError(status, []));
  if (!errors.includes(null)) lines.push(`${errors[0]!.message}. ${errors[0]!.hint}`);
  return lines;
}

/** Describes what a membership change or refill is waiting for. */
function waitingOf(found: readonly Found<Status>[]): string[] {
  const status = membersOf(found)[0]?.status;
  if (status === undefined) return [];
  const { waitingFor, refilling } = status.ring;
  const subject = refilling.length > 0 ? 'the refill' : isChanging(status) ? 'the membership change' : 'a request';
  const lines = [waitingFor.length === 0 ? '' : `${subject} is waiting for ${names(waitingFor)}`];
  if (noMajorityError(status, []) === null) lines.push(remedyOf(status));
  return lines.filter((line) => line !== '');
}

/**
 * Whether the node has a warning about a current problem. That excludes a certificate that is still valid, and a removed
 * node that the transport still tries to reach.
 */
function needsAttention(status: Status): boolean {
  const isProblem = status.health.warnings.some(({ code }) => code !== 'unreachable' && code !== 'certificate');
  return isProblem || unreachableFrom(status).length > 0;
}

function rowOf({ id, ring, keys, hints, heapBytes, quotaBytes }: Status): string[] {
  const phase = ring.refilling.length > 0 ? 'refill' : ring.step;
  return [
    showText(id),
    count(ring.version),
    phase === 'rest' ? '–' : `${phase}${transfersText(ring.pendingTransfers, ring.scannedPercent)}`,
    count(keys),
    count(hints),
    `${Math.floor((100 * heapBytes) / quotaBytes)} %`,
  ];
}

function conflictText(conflict: readonly string[]): string {
  const others = conflict.map((id) => showText(id)).join(', ');
  return `A conflicting membership change requests the nodes ${others}. Nothing moves until one of the commands is repeated with --replace-pending.`;
}
