/** Fingerprint rules that the Paxos variants share. */
import type { Print } from '@dsys/core/fingerprint';
import type { Ballot } from './ballot.ts';

export const ballot: Print<Ballot | null> = (it, { rename }) =>
  it === null ? '-' : `${it.round}.${it.incarnation}.${it.boot}.${it.id && JSON.stringify(rename(it.id))}`;
