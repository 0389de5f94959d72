/** The acceptor role for the next epoch. It responds only once its promise or vote is durable. */
import { afterAccept, afterPrepare, type Vote } from '@dsys/core/synod';
import type { NodeId } from '@dsys/transport';
import { ringHashOf } from '../configuration/cluster.ts';
import type { Outputs, QuorumState } from '../state.ts';
import { hasLostDisk } from './own-disk.ts';
import type { BallotMessage, StoredTopology } from './state.ts';
import type { Disk, Topology } from './topology.ts';

/** Handles phase 1 or phase 2 of a ballot. */
export function onBallot(
  s: QuorumState,
  from: NodeId,
  message: Extract<BallotMessage, { type: 'prepare' | 'accept' }>,
  out: Outputs,
): void {
  const { base, ballot } = message;
  const before = s.latestMembership;
  const after =
    message.type === 'prepare'
      ? afterPrepare(before, ballot)
      : afterAccept<Topology, StoredTopology>(before, { ballot, value: message.value });
  if (after === null) {
    return void out.push({
      type: 'send',
      to: [from],
      message: { type: 'outbid', base, ballot, round: before.promised!.round },
    });
  }

  s.latestMembership = after;
  const response: BallotMessage =
    message.type === 'prepare'
      ? { type: 'promise', base, ballot, vote: voteOf(s), disk: ownDisk(s) }
      : { type: 'accepted', base, ballot };
  s.control.responses = [...s.control.responses.filter(({ to }) => to !== from), { to: from, message: response }];
  sendDurableResponses(s, out);
}

/** Sends the waiting responses if the acceptor state is durable. */
export function sendDurableResponses(s: QuorumState, out: Outputs): void {
  if (s.durableMembership !== s.latestMembership) return;
  for (const { to, message } of s.control.responses) out.push({ type: 'send', to: [to], message });
  s.control.responses = [];
}

/**
 * Returns this node's vote for the next epoch. A vote for the first epoch is void once a change in format version 1 has
 * replaced the ring that it refers to.
 */
export function voteOf({ latestMembership: { topology, vote }, latestRings }: QuorumState): Vote<Topology> | null {
  return vote === null || (topology === null && ringHashOf(vote.value.now) !== latestRings.now.mark) ? null : vote;
}

const ownDisk = (s: QuorumState): Disk => ({
  id: s.id,
  diskId: s.latestMembership.diskId,
  incarnation: s.incarnation,
  since: 0,
  state: hasLostDisk(s) ? 'fencing' : 'filled',
});
