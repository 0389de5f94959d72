/** The 64-bit IDs of etcd's API, and leadership transfer. */
import { type MemberInfo, NotApplied, OutcomeUnknown } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import { xxh64 } from '@dsys/hash';
import type { RaftNode } from '@dsys/raft/driver';
import type { NodeId } from '@dsys/transport';
import type { Embedded } from '../embedded.ts';

/** etcd's API reserves 0 for "none". */
const nonZeroHash = (text: string): bigint => xxh64(text) || 1n;

export const numericClusterId = ({ replica }: Embedded): bigint => nonZeroHash(replica.clusterId);

/** A member that was invited by address keeps the number of its invitation, which MemberAdd has already returned. */
export const numericMemberId = (
  { replica }: Embedded,
  { id, invitedAs }: Pick<MemberInfo, 'id' | 'invitedAs'>,
): bigint => nonZeroHash(`${replica.clusterId}/${invitedAs || id}`);

/** Returns a view of the node for the admin API, whose leadership transfer checkpoints the leases first. */
export function withHandover(node: RaftNode, { prepareHandover }: Embedded): RaftNode {
  const transfer: RaftNode['transferLeadership'] = async (to, options) => {
    await prepareHandover({ signal: options?.signal });
    return node.transferLeadership(to, options);
  };
  return new Proxy(node, { get: (_, name) => (name === 'transferLeadership' ? transfer : Reflect.get(node, name)) });
}

const RETRY_MS = 20;

/** Resolves once this member knows `to` as the leader. */
export async function transferLeadership(embedded: Embedded, to: NodeId, deadline: shared.Deadline): Promise<void> {
  const { service, replica, clock } = embedded;
  await replica.adminBarrier(deadline);
  if (service.leader === to) return;

  await embedded.prepareHandover(deadline);
  const result = await shared.withSignal(clock, deadline, (signal) =>
    service.node.transferLeadership(to, { signal }).catch((error: unknown) => {
      if (signal.aborted || replica.signal.aborted) return { outcome: 'unknown' } as const;
      throw error;
    }),
  );

  switch (result.outcome) {
    case 'refused':
      throw new NotApplied('rejected', result.message);
    case 'not-leader':
      throw new NotApplied(
        'rejected',
        `Only the leader can transfer leadership. Call it on ${result.hint ?? 'the leader'}.`,
      );
    case 'transferring':
    case 'busy':
      throw new NotApplied('rejected', 'The leader is busy with another transfer or with its disk. Try again.');
    case 'not-transferred':
      throw new OutcomeUnknown(
        'timeout',
        `"${to}" did not become the leader in time. Check that it is running and ready`,
      );
  }

  while (service.leader !== to) {
    const reason = replica.signal.aborted ? 'closed' : shared.interruptionOf(clock, deadline);
    if (reason !== null) throw shared.interrupted(reason, true);
    await shared.pause(clock, RETRY_MS, deadline.signal);
  }
}
