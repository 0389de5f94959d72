import { showAddress, showText } from '../../shared/key.ts';
import type { Member, Members } from './target.ts';

/** The members' ids: `n1, n2, n3`. */
export const namesOf = (members: readonly Member[]): string =>
  members.length === 0 ? 'none' : members.map(({ id }) => showText(id)).join(', ');

/** Describes a member: `n1 at 10.0.0.1:7000, disk 2`. The first disk is not mentioned. */
export function memberText({ id, incarnation, address }: Member): string {
  const where = address === '' ? '' : ` at ${showAddress(address, 100)}`;
  return `${showText(id)}${where}${incarnation === 1 ? '' : `, disk ${incarnation}`}`;
}

/**
 * Lists the voters and learners as lines for `facts`. `outgoing` holds the old voters during Raft's joint consensus.
 */
export function membershipLines({
  voters,
  outgoing = null,
  learners,
}: Members & { readonly outgoing?: readonly Member[] | null }): [string, string][] {
  const lines: [string, string][] = [['voters', voters.map(memberText).join('; ')]];
  if (outgoing !== null) lines.push(['old voters', `${namesOf(outgoing)} (joint consensus)`]);
  if (learners.length > 0) lines.push(['learners', learners.map(memberText).join('; ')]);
  return lines;
}
