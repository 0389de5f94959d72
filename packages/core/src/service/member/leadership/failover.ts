/**
 * Gives the node a leader-down hint when the transport has lost the leader, so that an election starts early.
 *
 * Lease reads rely on followers waiting for the election timeout. A follower therefore asks its leader in advance for a
 * declaration that it serves none, and passes that declaration with the hint:
 *
 *     follower ── query {maxVersion} ──► leader ── leaseFree {epoch} ──► follower
 *
 * The *epoch* is a Raft term or a Paxos ballot, and the core ignores a hint for any but its current one. A leader with
 * lease reads does not respond.
 *
 * `docs/decisions/0109-leader-down-hint.md` has the reasons.
 */
import * as f from '@dsys/codec/schema';
import type { NodeId, Transport } from '@dsys/transport';
import { onMessages } from '../../cluster/peer-messages.ts';
import { onAbort } from '../../deadline.ts';
import type { Replica } from '../replica.ts';

type Message =
  /** It always has version 1. `maxVersion` is the highest version in which the leader may respond. */
  | { readonly type: 'query'; readonly maxVersion: number }
  | { readonly type: 'leaseFree'; readonly epoch: readonly number[] };

const VERSION = 1;
const MESSAGES = f.kinds<Message>('message', {
  query: { kind: 1, fields: { maxVersion: f.positive } },
  leaseFree: { kind: 2, fields: { epoch: f.list(f.varint, { maxCount: 3, minItemBytes: 1 }) } },
});

/** The query is repeated because frames can be lost, and because a leader can move to a new epoch. */
const QUERY_INTERVAL_MS = 1_000;

type FailoverContext = Pick<Replica, 'leader' | 'node' | 'signal' | 'tasks'>;

/** Runs until the member stops. Over a transport that cannot detect a lost peer, it only answers queries. */
export function runFailover(member: FailoverContext, channel: Transport): void {
  const { node, tasks, signal } = member;
  let declaration: { readonly leader: NodeId; readonly epoch: readonly number[] } | null = null;
  const send = (to: NodeId, message: Message) => channel.send(to, f.encodeVersioned(MESSAGES, VERSION, message));

  onMessages(channel, MESSAGES, VERSION, (from, message) => {
    if (message.type === 'query') {
      const epoch = node.leaseFreeEpoch?.();
      if (epoch) send(from, { type: 'leaseFree', epoch });
    } else if (from === member.leader) {
      declaration = { leader: from, epoch: message.epoch };
    }
  });

  if (channel.onPeerLost === undefined) return;

  const unsubscribe = channel.onPeerLost((peer) => {
    if (peer === declaration?.leader) node.hintLeaderDown?.(peer, declaration.epoch);
  });
  onAbort(signal, unsubscribe);

  // Multi-Paxos has no term, and no event for a new ballot of the same leader, so its followers keep asking.
  const needsDeclaration = (): boolean => {
    const { leader } = member;
    if (leader === null || leader === channel.self) return false;
    return leader !== declaration?.leader || declaration.epoch[0] !== node.status().term;
  };

  const query = (): void => {
    if (needsDeclaration()) send(member.leader!, { type: 'query', maxVersion: VERSION });
  };

  node.on('role', query);
  tasks.add(QUERY_INTERVAL_MS, { tick: query, isPending: needsDeclaration });
  query();
}
