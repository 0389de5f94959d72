/**
 * A teaching model of Ben-Or's protocol on three nodes, with the reader's end of a round.
 *
 * In each of a round's two exchanges, a node gets its own message and one other. The adversary chooses which, knowing
 * all bits, but not the coins of that round. Nodes that have decided keep taking part, and their decision is final.
 */
import type { Bit } from '@dsys/generals';
import type { Solution } from '../worker/solution.ts';

export const IDS = ['A', 'B', 'C'];
const BITS: readonly Bit[] = [0, 1];
const MAX_FLIPS = 4;

export interface Node {
  readonly bit: Bit;
  readonly decision: Bit | null;
}

export type State = readonly Node[];

/** One choice of the adversary. */
export interface Round {
  /** For each node, the other node whose bit it receives. */
  readonly bitFrom: readonly number[];
  readonly proposals: readonly (Bit | null)[];
  /** For each node, the other node whose proposal it receives. */
  readonly proposalFrom: readonly number[];
  /** The states that the coins can lead to. Each has a probability above 0. */
  readonly outcomes: readonly State[];
}

interface Result {
  readonly bit: Bit;
  readonly decide: boolean;
}

/** Returns every way to pick one item from each list. */
function product<T>(lists: readonly (readonly T[])[]): T[][] {
  return lists.reduce<T[][]>((picks, list) => picks.flatMap((pick) => list.map((item) => [...pick, item])), [[]]);
}

const DELIVERIES = product(IDS.map((_, me) => [...IDS.keys()].filter((other) => other !== me)));

export const INITIAL_STATES: readonly State[] = product(IDS.map(() => BITS.map((bit) => ({ bit, decision: null }))));
export const keyOf = (state: State): string => state.map(({ bit, decision }) => `${bit}${decision ?? '-'}`).join('');

/** Returns the distinct results of `endRound`, over all coin flips that start with `flips`. */
function resultsOf(
  solution: Solution,
  proposals: readonly (Bit | null)[],
  bit: Bit,
  flips: readonly Bit[] = [],
): Result[] {
  let used = 0;
  function coin(): Bit {
    if (used === MAX_FLIPS) throw new RangeError(`A node can flip at most ${MAX_FLIPS} coins in a round.`);
    used++;
    return flips[used - 1] ?? 0;
  }

  const isValid = (result: unknown): boolean =>
    BITS.includes(Object(result).bit) && typeof Object(result).decide === 'boolean';
  const result = solution.result<Result>(
    'endRound',
    [[...proposals], bit, coin],
    '{ bit: 0 or 1, decide: true or false }',
    isValid,
  );
  if (used <= flips.length) return [{ bit: result.bit, decide: result.decide }];

  const all = BITS.flatMap((flip) => resultsOf(solution, proposals, bit, [...flips, flip]));
  return [...new Map(all.map((each) => [`${each.bit} ${each.decide}`, each])).values()];
}

export function roundsFrom(solution: Solution, state: State): Round[] {
  return DELIVERIES.flatMap((bitFrom) => {
    const proposals = state.map(({ bit }, me) => (bit === state[bitFrom[me]!]!.bit ? bit : null));

    return DELIVERIES.map((proposalFrom) => {
      const choices = state.map((node, me) => {
        const results = resultsOf(solution, [proposals[me]!, proposals[proposalFrom[me]!]!], node.bit);
        return results.map(({ bit, decide }) => ({ bit, decision: node.decision ?? (decide ? bit : null) }));
      });
      return { bitFrom, proposals, proposalFrom, outcomes: product(choices) };
    });
  });
}
