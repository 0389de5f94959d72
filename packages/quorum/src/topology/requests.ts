/** Operator requests, from the call until the change has finished. */
import { TOPOLOGY_VERSION } from '../codec/limits.ts';
import { ringAfter } from '../configuration/cluster.ts';
import { isServing, NEW, REST } from '../rebalancing/ring-transition.ts';
import type { Outputs, QuorumState } from '../state.ts';
import type { QuorumAnswer, QuorumInput } from '../types.ts';
import { needsPreEpochChange, tooOldMembers } from './first-epoch.ts';
import { changeNodes } from './pre-epoch-changes.ts';
import type { OperatorRequest, RunningRequest } from './state.ts';
import { isSameMembers, type Topology } from './topology.ts';
import { isSameRange } from './transition.ts';

/** Queues an operator's request for the proposer. */
export function submit(
  s: QuorumState,
  input: Extract<QuorumInput, { type: 'changeNodes' | 'addPrefix' }>,
  out: Outputs,
): void {
  const { ref } = input;
  if (input.type === 'changeNodes' && needsPreEpochChange(s)) return changeNodes(s, input, out);

  // A pending write may be about to record that the node has left.
  if (!isServing(s) || s.latestRings.standing !== 'member') {
    return void out.push({ type: 'answer', ref, answer: { outcome: 'unavailable' } });
  }

  const command: OperatorRequest['command'] =
    input.type === 'addPrefix'
      ? { type: 'addPrefix', range: input.range }
      : {
          type: 'change',
          members: ringAfter(s.rings.now, input.nodes).members.filter(({ id }) => !input.lost.includes(id)),
          lost: input.lost,
          replace: input.instead,
        };

  s.control.requests = [...s.control.requests, { ref, command }];
  if (s.control.attempt === null) s.control.proposeAt = null;
}

/** Takes the requests for which no first epoch can be decided from the proposer's queue. */
export function divertRequests(s: QuorumState, out: Outputs): void {
  if (s.control.requests.length === 0) return;

  s.control.requests = s.control.requests.filter(({ ref, command }) => {
    const lost = command.type === 'change' ? command.lost : [];
    const isTooOld = s.highestVersion < TOPOLOGY_VERSION || tooOldMembers(s).some((id) => !lost.includes(id));
    if (!isTooOld && !needsPreEpochChange(s)) return true;

    if (command.type === 'change' && needsPreEpochChange(s)) {
      changeNodes(s, { type: 'changeNodes', ref, nodes: command.members, lost, instead: command.replace }, out);
    } else if (isTooOld) {
      out.push({ type: 'answer', ref, answer: { outcome: 'unavailable', reason: 'upgrade-required' } });
    } else {
      out.push({ type: 'answer', ref, answer: { outcome: 'other-change' } });
    }
    return false;
  });
}

/** Notes that the latest epoch reflects the request. */
export function onRequestDecided(s: QuorumState, request: OperatorRequest, out: Outputs): void {
  const { control } = s;
  // Only a request that names lost nodes overtakes others. Their member lists are obsolete, and must not replace it.
  const overtaken = control.requests.slice(0, Math.max(0, control.requests.indexOf(request)));
  for (const older of overtaken) if (older.command.type === 'change') onRequestRefused(s, older, out);
  control.requests = control.requests.filter((each) => each !== request);
  control.running = [...control.running, request];
  finishRequests(s, out);
}

/** Rejects a request that conflicts with another change. */
export function onRequestRefused(s: QuorumState, request: OperatorRequest, out: Outputs): void {
  s.control.requests = s.control.requests.filter((each) => each !== request);
  out.push({ type: 'answer', ref: request.ref, answer: { outcome: 'other-change' } });
}

/** Responds to the requests that have finished or were replaced, and to all others if this node can no longer tell. */
export function finishRequests(s: QuorumState, out: Outputs): void {
  const { control } = s;
  const { topology } = s.durableMembership;
  if (topology === null || topology !== s.latestMembership.topology) return;

  const otherwise: QuorumAnswer | null = isServing(s) ? null : { outcome: 'unknown' };

  const isPending = ({ ref }: OperatorRequest, answer: QuorumAnswer | null): boolean => {
    if (answer !== null) out.push({ type: 'answer', ref, answer });
    return answer === null;
  };

  control.running = control.running
    .map((request) => withVersion(request, topology))
    .filter((request) => isPending(request, resultOf(request, topology) ?? otherwise));
  control.requests = control.requests.filter((request) => isPending(request, otherwise));
}

const withVersion = (request: RunningRequest, { step, next }: Topology): RunningRequest =>
  step === NEW && request.command.type === 'change' && isSameMembers(request.command.members, next!.members)
    ? { ...request, version: next!.version }
    : request;

function resultOf({ command, version }: RunningRequest, topology: Topology): QuorumAnswer | null {
  if (command.type === 'addPrefix') {
    if (topology.prefixes.some((range) => isSameRange(range, command.range))) return { outcome: 'changed' };
    return topology.reserved !== null && isSameRange(topology.reserved, command.range)
      ? null
      : { outcome: 'prefix-in-use' };
  }

  const { now, step, target } = topology;
  // This node may have skipped the epoch that finished the change, and others may have followed.
  if (version !== undefined) return now.version >= version ? { outcome: 'changed' } : null;
  if (step === REST && isSameMembers(command.members, now.members)) return { outcome: 'changed' };
  return isSameMembers(command.members, target) ? null : { outcome: 'other-change' };
}
