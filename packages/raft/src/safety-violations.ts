/**
 * The errors for a leader's message that proves that safety is already lost (Raft Figure 3). The node stops, because
 * following that leader would overwrite committed entries, and ignoring it would leave two histories in service.
 */
import { SafetyViolation } from '@dsys/core';
import type { NodeId } from '@dsys/transport';
import type { RaftState } from './state.js';

/** Returns the error for a violation of Election Safety. */
export const secondLeader = (s: RaftState, from: NodeId): SafetyViolation =>
  violation(s, `${from} and ${s.id} both lead term ${s.term}`);

/** Returns the error for a violation of Leader Completeness. */
export const leaderLacksEntry = (s: RaftState, index: number): SafetyViolation =>
  violation(s, `The leader ${s.leader} lacks entry ${index}, which ${s.id} has committed`);

function violation(s: RaftState, contradiction: string): SafetyViolation {
  return new SafetyViolation(
    `${contradiction}. A member has lost acknowledged writes or votes, for example by starting from an older copy of its directory. ` +
      `Stop all members, and keep their directories. To continue with the log of ${s.id}, run \`dsys raft recover-from-survivor\` on its directory.`,
  );
}
