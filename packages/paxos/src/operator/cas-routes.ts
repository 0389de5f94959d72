import {
  backupReply,
  jsonOf,
  jsonReply,
  outcomeReply,
  probes,
  type Question,
  type Reply,
  type Routes,
} from '@dsys/core/operator';
import type { StorageStatus } from '@dsys/wal';
import type { CasTarget } from '../cas/members.js';
import type { CasRegister, CasRegisterHealth, CasRegisterStatus } from '../driver/cas-register.js';
import { checkTarget } from '../driver/targets.js';
import { isSameMembers } from './same-members.js';

/** The answer of a `CasRegister` to `GET status`: plain data, to which later releases may add. */
export interface CasOperatorStatus extends Omit<CasRegisterStatus, 'storage' | 'counts' | 'outstanding' | 'lag'> {
  readonly kind: 'dsys-cas-register-status';
  readonly version: 1;
  /** Count of the requests that wait for an answer. */
  readonly waiting: number;
  readonly disk: Pick<StorageStatus, 'state' | 'full' | 'bytes'>;
  readonly health: CasRegisterHealth;
}

/** The routes of a node that keeps registers. */
export const casRoutes = (node: CasRegister): Routes => ({
  status: { GET: () => jsonReply(200, statusOf(node)) },
  ...probes({ health: () => node.health() }),
  backup: { GET: async () => backupReply(await node.backup()) },
  members: { POST: (question) => changeMembers(node, question) },
});

async function changeMembers(node: CasRegister, question: Question): Promise<Reply> {
  const { voters, learners, from } = await jsonOf(question);
  const { members } = node.status();
  // An operator has worked out this target from the members that they saw, and must not undo a later change.
  if (from !== undefined && !isSameMembers(from, members))
    return jsonReply(409, { outcome: 'members-changed', members });
  let target: CasTarget;
  try {
    target = checkTarget({ voters, learners } as CasTarget);
  } catch (error) {
    // A log and a Raft node answer a bad target in this way.
    return jsonReply(409, { outcome: 'refused', reason: 'bad-member', message: (error as Error).message });
  }
  return outcomeReply(await node.changeMembers(target, { signal: question.signal }), ['changed']);
}

function statusOf(node: CasRegister): CasOperatorStatus {
  const { storage, counts: _, outstanding, lag: _lag, ...status } = node.status();
  const { state, full, bytes } = storage;
  return {
    kind: 'dsys-cas-register-status',
    version: 1,
    ...status,
    waiting: outstanding.count,
    disk: { state, full, bytes },
    health: node.health(),
  };
}
