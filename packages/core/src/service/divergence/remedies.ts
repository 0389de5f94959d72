/** The remedies that a member prints if states differ. */

import type { NodeId } from '@dsys/transport';
import type { HealthIssue } from '../../driver/telemetry/health.ts';
import { decodeBatch, isBatch } from '../../replicated/batch-format.ts';
import { decodeCall } from '../../replicated/log-format.ts';
import type { Checksum, Registry } from '../../replicated/registry.ts';
import { openRepair } from '../../replicated/repairs.ts';
import type { RegisteredTypes } from '../../values/value-format.ts';
import type { Stage } from './quarantine.ts';

export const EDITED =
  'A command was edited without a new version, or is not deterministic. Everything that it calls is part of it, including dependencies and Node.js.';
export const CORRECTION =
  'If a command reads anything but its state and arguments, such as randomUUID() or a variable, deploy a new version that does not, as in commands: { name: [old, corrected] }.';
export const GO_BACK = 'Start all members with the previous code and time zone, which keeps all data.';
export const SEE_REFUSALS = 'If that does not help, see "If a replay is refused" in the guide "Divergence and repair".';
/** Follows the cause in the error of a refused replay. The remedies that can lose data are only in the guide. */
export const REFUSAL_REMEDY: string = `${GO_BACK} Before you edit a command, stop every member with close(), whose snapshot keeps the new code from replaying old calls. ${SEE_REFUSALS}`;
export const CANCEL = 'call cancelRepair(), or run the repair command with --cancel';

/** Describes an entry whose digest differs from the recorded one. A batch has one digest, so it names all of its commands. */
export function changedCalls(index: number, payload: Uint8Array, types: RegisteredTypes): string {
  const calls = isBatch(payload) ? decodeBatch(payload) : [payload];
  const names = new Set(calls.map((call) => `"${decodeCall(call, types).name}"`));
  return `A call of ${[...names].join(' or ')} at log index ${index} now writes other values than when it first ran, and it may have been acknowledged. ${EDITED}`;
}

/**
 * Returns the instruction for choosing a state, as the second part of a sentence.
 *
 * @param family - The CLI's command family, such as `raft`.
 */
export const chooseState = (family: string): string =>
  `call repair({ from: ID }) on any member, or run "dsys ${family} repair --from ID" with the URL of its admin API, where ID is a member with the correct state`;

/**
 * Returns the remedy for a cluster in which no state has a majority.
 *
 * @param silent - The voters that have not reported the latest check.
 */
export function withoutMajorityRemedy(
  id: NodeId,
  registry: Registry,
  family: string,
  silent: readonly NodeId[],
): string {
  const repair = openRepair(registry);
  const choice = `${chooseState(family)}. See the guide "Divergence and repair".`;
  if (repair === null) {
    const correction = `If a command was edited or is not deterministic, deploy the correction to all members, without waiting until they are ready. ${correctionDelay(silent.filter((voter) => voter !== id))}`;
    return `Start any member that is down. ${family === 'kv' ? '' : correction}If there is still no majority, ${choice}`;
  }
  if (repair.waitingFor.includes(id)) return `${awaitedState(repair.from)} If ${repair.from} is lost, ${CANCEL}.`;
  return `The repair from ${repair.from} is still open, so ${CANCEL}. Correct the cause of the new difference, and ${choice}`;
}

const correctionDelay = (silent: readonly NodeId[]): string =>
  silent.length === 0
    ? ''
    : `Corrected code waits for ${silent.toSorted().join(', ')}, which may be down, because a new version becomes active only once every member has it. Remove a member that is lost. `;

const awaitedState = (from: NodeId): string =>
  `It serves again once it has the state of ${from}, which an operator has chosen.`;

/** Says what an excluded member waits for. */
export function exclusionRemedy(stage: Stage, registry: Registry, family: string): string {
  const repair = openRepair(registry);
  const choice = chooseState(family);
  if (stage === 'halted' && family === 'kv') {
    return 'It had already been repaired, so it stays excluded. Check the memory and disk of its machine, and restart it.';
  }
  if (stage === 'halted') {
    const next = repair === null ? `Then ${choice}.` : 'The repair continues once all members have that version.';
    return (
      'It had already been repaired, so it stays excluded. Restart it with the same code as the other members. ' +
      'If it has that code, a command is not deterministic: deploy a new version of it. ' +
      `${next} See the guide "Divergence and repair".`
    );
  }
  if (repair !== null) return awaitedState(repair.from);
  if (stage === 'disputed') {
    return `It keeps its state, because the members that differ may be wrong, or may have copied a wrong one. Run the same code on all members, and ${choice}.`;
  }
  if (stage === 'unverified') {
    return `If a command was edited, restart it with the previous code. Otherwise, ${choice}.`;
  }
  return `It serves again once it has copied the state of the other members, and a majority agrees with it. If that does not happen, ${choice}.`;
}

export const listReports = (reports: readonly Checksum[]): string =>
  reports
    .map(({ id, checksum, standing }) => `${id} ${checksum.slice(0, 8)}${standing === 'copy' ? ' as a copy' : ''}`)
    .join(', ');

export function repairWarnings(registry: Registry): HealthIssue[] {
  const repair = openRepair(registry);
  if (repair === null) return [];
  const { from, waitingFor } = repair;
  const detail =
    `The repair from ${from} waits for ${waitingFor.toSorted().join(', ')}. ` +
    `Make sure that all members run, with the code of ${from}, and remove any that are lost. ` +
    'If a command is not deterministic, deploy a new version of it. ' +
    `If ${from} is lost, ${CANCEL}. See the guide "Divergence and repair".`;
  return [{ code: 'repair-pending', detail }];
}
