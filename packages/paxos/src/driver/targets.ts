/** The members that a caller asks for, as of the call: the core reads them a turn later, when the caller may have changed its lists. */
import { outOfRange, requireOptions } from '@dsys/codec';
import { type CasTarget, checkVoters } from '../cas/members.js';
import type { LogTarget } from '../multi/types.js';

/** A checked copy of a target for registers. Throws `RangeError` or `TypeError` naming the option. */
export function checkTarget(target: CasTarget): CasTarget {
  const { voters, learners = [] } = requireOptions(target as CasTarget & { readonly learners?: unknown });
  const checked = checkVoters(voters, 'voters', 1);
  // A member that is named as a learner would be left out, and would drop all its keys.
  if (!Array.isArray(learners) || learners.length > 0)
    throw outOfRange('learners', 'empty: registers have none', learners);
  return { voters: checked };
}

/** A copy of a target for a log. The core refuses a bad target. */
export function copyTarget(target: LogTarget): LogTarget {
  const copy = (members: LogTarget['voters']): LogTarget['voters'] =>
    Array.isArray(members)
      ? members.map((member) => (typeof member === 'object' ? member && { ...member } : member))
      : members;
  return target && { ...target, voters: copy(target.voters), learners: copy(target.learners) };
}
