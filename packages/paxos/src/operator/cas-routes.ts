import {
  type AdminRequest,
  backupReply,
  jsonOf,
  jsonReply,
  outcomeReply,
  probes,
  type Reply,
  type Routes,
  statusEnvelope,
} from '@dsys/core/operator';
import type { StorageStatus } from '@dsys/wal';
import type { CasTarget } from '../cas/members.ts';
import type { CasRegister } from '../driver/cas-register.ts';
import type { CasRegisterHealth, CasRegisterStatus } from '../driver/cas-status.ts';
import { checkTarget } from '../driver/targets.ts';
import { isSameMembers } from './same-members.ts';

/** Response of a `CasRegister` to `GET status`. Later releases may add fields. */
export interface CasOperatorStatus extends Omit<CasRegisterStatus, 'storage' | 'counts' | 'outstanding' | 'lag'> {
  readonly kind: 'dsys-cas-register-status';
  readonly version: 2;
  /** Number of pending requests. */
  readonly waiting: number;
  readonly disk: Pick<StorageStatus, 'state' | 'full' | 'bytes'>;
  readonly health: CasRegisterHealth;
}

/** Admin API routes of a CASPaxos node. */
export const casRoutes = (node: CasRegister): Routes => ({
  status: { GET: () => jsonReply(200, statusOf(node)) },
  ...probes({ health: () => node.health() }),
  backup: { GET: async () => backupReply(await node.backup()) },
  members: { POST: (request) => changeMembers(node, request) },
});

/** They include those of the status's `members`, which a caller may edit and post. */
const MEMBERS_FIELDS = ['voters', 'learners', 'from', 'era', 'next', 'floor'];

async function changeMembers(node: CasRegister, request: AdminRequest): Promise<Reply> {
  const { voters, learners, from } = await jsonOf(request, MEMBERS_FIELDS);
  const { members } = node.status();

  // The target was computed from the members in `from`, and must not undo a later change.
  if (from !== undefined && !isSameMembers(from, members)) {
    return jsonReply(409, { outcome: 'members-changed', members });
  }

  let target: CasTarget;
  try {
    target = checkTarget({ voters, learners } as CasTarget);
  } catch (error) {
    // Multi-Paxos and Raft nodes respond to an invalid target in the same way.
    return jsonReply(409, { outcome: 'refused', reason: 'bad-member', message: (error as Error).message });
  }

  return outcomeReply(await node.changeMembers(target, { signal: request.signal }), ['changed']);
}

const statusOf = (node: CasRegister): CasOperatorStatus =>
  statusEnvelope('dsys-cas-register-status', node.status(), node.health());
