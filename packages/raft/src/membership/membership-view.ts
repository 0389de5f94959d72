/** Raft's part of the peer exchange, which reconnects a node that has missed a membership change. */
import type { LogPosition, MembershipView } from '@dsys/core';
import type { RaftState } from '../state.ts';
import { allMembers } from './quorum.ts';

export const membershipViewOf = (s: RaftState): MembershipView => ({
  leader: () => s.leader,

  committed() {
    // After a loss of records, the commit index can be outside the log.
    const index = Math.min(Math.max(s.commitIndex, s.log.baseIndex), s.log.lastIndex);
    return { index, term: s.log.termAt(index) };
  },

  // Uncommitted configurations count, because they are in effect (Raft §6), and because a cluster that has restarted
  // does not know its commit index until it has a leader.
  membersAfter(committed) {
    if (!contains(s, committed)) return [];
    return s.configurations
      .filter(({ index }) => index > committed.index)
      .flatMap(({ index, configuration }) =>
        allMembers(configuration).map(({ id, address }) => ({ id, address, index })),
      );
  },
});

/**
 * Returns whether this node has a committed entry. If not, its later entries will be overwritten, and a configuration
 * among them can still list a member whose removal is committed.
 */
const contains = ({ log }: RaftState, { index, term }: LogPosition): boolean =>
  index < log.baseIndex || (index <= log.lastIndex && log.termAt(index) === term);
