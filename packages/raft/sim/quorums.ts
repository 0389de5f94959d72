/** The quorum rules, restated for the checks. If they called the core's functions, they would share its bugs. */
import type { Configuration } from '../src/index.ts';

export const majorityOf = (voterCount: number): number => Math.ceil((voterCount + 1) / 2);

/** Whether `has` is true for a majority of each voter set (Raft §6). */
export const isQuorum = ({ voters, outgoing }: Configuration, has: (id: string) => boolean): boolean =>
  [voters, outgoing ?? voters].every((set) => set.filter(({ id }) => has(id)).length >= majorityOf(set.length));
