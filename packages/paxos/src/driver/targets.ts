/**
 * Copies the target of a membership change. The core reads it one turn later, when the caller may have modified its
 * arrays.
 */
import { type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import { type CasMembers, type CasTarget, checkVoters } from '../cas/members.ts';
import type { LogMembers } from '../multi/membership/configuration.ts';
import type { LogTarget } from '../multi/types.ts';
import { checkNestedNames, MEMBER_NAMES } from '../option-checks.ts';
import { checkQuorumNames } from '../quorum-checks.ts';

type GivenCasTarget = CasTarget & Partial<Omit<CasMembers, 'voters'>> & { readonly learners?: unknown };

// A target may be derived from `status().members`, so both tables also have that object's fields, which are ignored.
const CAS_TARGET_NAMES: OptionNames<GivenCasTarget> = {
  voters: true,
  learners: true,
  era: true,
  next: true,
  floor: true,
};
const LOG_TARGET_NAMES: Record<keyof (LogTarget & LogMembers), true> = {
  voters: true,
  learners: true,
  quorums: true,
  phase1: true,
  phase2: true,
};

/** Validates and copies a CASPaxos target. Throws `RangeError` or `TypeError` for an invalid option. */
export function checkTarget(target: CasTarget): CasTarget {
  const { voters, learners = [] } = resolveOptions<GivenCasTarget>('changeMembers', target, CAS_TARGET_NAMES);
  const checked = checkVoters(voters, 'voters', 1);
  // Ignoring `learners` would remove a member listed there, and it would drop all its keys.
  if (!Array.isArray(learners) || learners.length > 0) {
    throw outOfRange('learners', 'empty, because CASPaxos has no learners', learners);
  }
  return { voters: checked };
}

/** Copies a Multi-Paxos target. Throws `RangeError` for an unknown name. The core validates the values. */
export function copyTarget(target: LogTarget): LogTarget {
  checkNestedNames('changeMembers', target, LOG_TARGET_NAMES);
  checkQuorumNames(target?.quorums);
  return (
    target && {
      ...target,
      voters: copyMembers('voters', target.voters),
      learners: copyMembers('learners', target.learners),
    }
  );
}

function copyMembers(option: string, members: LogTarget['voters']): LogTarget['voters'] {
  if (!Array.isArray(members)) return members;
  return members.map((member, i) => {
    checkNestedNames(`${option}[${i}]`, member, MEMBER_NAMES);
    return typeof member === 'object' ? member && { ...member } : member;
  });
}
