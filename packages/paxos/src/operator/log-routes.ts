import {
  type AdminRequest,
  BadRequest,
  backupReply,
  jsonOf,
  jsonReply,
  outcomeReply,
  probes,
  type Reply,
  type Routes,
} from '@dsys/core/operator';
import type { StorageStatus } from '@dsys/wal';
import type { MultiPaxosHealth, MultiPaxosNode, MultiPaxosStatus } from '../driver/multi-paxos-node.js';
import type { LogTarget } from '../multi/types.js';
import { isSameMembers } from './same-members.js';

/** Response of a `MultiPaxosNode` to `GET status`. Later releases may add fields. */
export interface LogOperatorStatus extends Omit<MultiPaxosStatus, 'storage' | 'counts' | 'outstanding' | 'lag'> {
  readonly kind: 'dsys-multi-paxos-status';
  readonly version: 1;
  /** Number of pending requests. */
  readonly waiting: number;
  /** Number of entries that wait for the state machine. */
  readonly lagEntries: number;
  readonly disk: Pick<StorageStatus, 'state' | 'full' | 'bytes'>;
  readonly health: MultiPaxosHealth;
}

/** Admin API routes of a Multi-Paxos node. They match the routes of a Raft node. */
export const logRoutes = (node: MultiPaxosNode): Routes => ({
  status: { GET: () => jsonReply(200, statusOf(node)) },
  ...probes({ health: () => node.health() }),
  backup: { GET: async ({ signal }) => backupReply(await node.backup({ signal })) },
  members: { POST: (request) => changeMembers(node, request) },
  cancel: {
    POST: async (request) => (await jsonOf(request)) && answer(await node.cancelChange({ signal: request.signal })),
  },
  transfer: { POST: (request) => transfer(node, request) },
});

async function changeMembers(node: MultiPaxosNode, request: AdminRequest): Promise<Reply> {
  const { voters, learners, quorums, from } = await jsonOf(request);
  const { members } = node.status();
  // The target was computed from the members in `from`, and must not undo a later change.
  if (from !== undefined && !isSameMembers(from, members))
    return jsonReply(409, { outcome: 'members-changed', members });
  const target = { voters, learners, ...(quorums !== undefined && { quorums }) };
  return answer(await node.changeMembers(target as LogTarget, { signal: request.signal }));
}

async function transfer(node: MultiPaxosNode, request: AdminRequest): Promise<Reply> {
  const { to } = await jsonOf(request);
  if (typeof to !== 'string') throw new BadRequest(400, 'to must be the id of a voter');
  return answer(await node.transferLeadership(to, { signal: request.signal }));
}

const answer = (result: { readonly outcome: string }): Reply => outcomeReply(result, ['changed', 'transferred']);

function statusOf(node: MultiPaxosNode): LogOperatorStatus {
  const { storage, counts: _, outstanding, lag, ...status } = node.status();
  const { state, full, bytes } = storage;
  return {
    kind: 'dsys-multi-paxos-status',
    version: 1,
    ...status,
    waiting: outstanding.count,
    lagEntries: lag.entries,
    disk: { state, full, bytes },
    health: node.health(),
  };
}
