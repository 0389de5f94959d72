/**
 * Computes the members after a change. These functions are pure, so that the result can be shown before the change is
 * made.
 */

import { advertisedAddress } from '@dsys/raft';
import { usageError } from '../../shared/exit.ts';
import { showAddress, showText } from '../../shared/key.ts';
import { checkSingleMember } from '../../shared/member-text.ts';
import { shellWord } from '../../shared/shell-word.ts';

/** A member of a log, whatever protocol keeps it. */
export interface Member {
  readonly id: string;
  readonly incarnation: number;
  readonly address: string;
}

/** The current or target membership of a log. */
export interface Members {
  readonly voters: readonly Member[];
  readonly learners: readonly Member[];
}

/** Reads a member, as `n4=10.0.0.4:7000`. Throws a usage error for any other text. */
export function memberOf(text: string, incarnation: number): Member {
  checkSingleMember(text, 'space');
  const at = text.lastIndexOf('=');
  if (at < 1 || at === text.length - 1) {
    throw usageError(`${showAddress(text)} is not of the form ID=ADDRESS`, 'Write ID=ADDRESS: n4=10.0.0.4:7000.');
  }
  return { id: text.slice(0, at), address: advertisedAddress(text.slice(at + 1)), incarnation };
}

/** Computes changes to a membership. `family` is used in hints that suggest another command. */
export class Change {
  private readonly from: Members;
  private readonly family: string;

  constructor(from: Members, family: string) {
    this.from = from;
    this.family = family;
  }

  /** Adds members, as voters or as learners. A learner can become a voter. */
  add(added: readonly Member[], as: 'voters' | 'learners'): Members {
    const { from, family } = this;
    for (const { id, incarnation } of added) {
      const known = allOf(from).find((member) => member.id === id);
      if (known !== undefined && known.incarnation !== incarnation) {
        throw usageError(
          `${showText(id)} is already a member, with disk ${known.incarnation}`,
          `To give it another disk: dsys ${family} replace ${shellWord(id)} ${shellWord(id)}=ADDRESS.`,
        );
      }
      if (as === 'learners' && from.voters.some((voter) => voter.id === id)) {
        throw usageError(`${showText(id)} is already a voter`, 'To make it a learner, remove it first.');
      }
    }

    const rest = withoutIds(
      from,
      added.map(({ id }) => id),
    );
    return { ...rest, [as]: [...rest[as], ...added] };
  }

  /** Removes members. Throws a usage error if a node is not a member. */
  remove(ids: readonly string[]): Members {
    for (const id of ids) this.known(id);
    const target = withoutIds(this.from, ids);
    if (target.voters.length === 0) {
      throw usageError('no voter would be left', 'To shut down a cluster, stop its nodes.');
    }
    return target;
  }

  /** Replaces a member. The new one votes if the old one did. The same id means the same node with its next disk. */
  replace(oldId: string, spec: string): Members {
    const { from, family } = this;
    const old = this.known(oldId);
    const joining = memberOf(spec, 1);
    if (joining.id !== oldId && from.voters.some(({ id }) => id === joining.id)) {
      throw usageError(
        `${showText(joining.id)} is already a voter`,
        `To remove ${showText(oldId)} without a replacement: dsys ${family} remove ${shellWord(oldId)}.`,
      );
    }

    const member = joining.id === oldId ? { ...joining, incarnation: old.incarnation + 1 } : joining;
    const as = from.voters.includes(old) ? 'voters' : 'learners';
    const rest = withoutIds(from, [oldId, joining.id]);
    return { ...rest, [as]: [...rest[as], member] };
  }

  private known(id: string): Member {
    const found = allOf(this.from).find((member) => member.id === id);
    if (found !== undefined) return found;
    // A similar ID is not suggested, because following the suggestion could remove a healthy voter.
    throw usageError(
      `${showText(id)} is not a member`,
      `dsys ${this.family} members lists all members. To cancel an invitation, call members.remove(id) in the service.`,
    );
  }
}

/** How many of the voters may fail. */
export const spare = (voters: number): number => Math.floor((voters - 1) / 2);

export const allOf = ({ voters, learners }: Members): readonly Member[] => [...voters, ...learners];

const withoutIds = ({ voters, learners }: Members, ids: readonly string[]): Members => ({
  voters: voters.filter(({ id }) => !ids.includes(id)),
  learners: learners.filter(({ id }) => !ids.includes(id)),
});
