/**
 * Phase King: Byzantine agreement with single-value messages and polynomial message complexity. Every general has its
 * own input.
 *
 * There are f + 1 phases, each with a different king. A general keeps its value if a supermajority holds it, and
 * otherwise adopts the king's. At least one king is loyal, and all loyal generals agree after that phase. Once they
 * agree, no later king can change the value.
 *
 *     two rounds per phase, n > 4f     values, king               Berman and Garay 1989
 *     three rounds per phase, n > 3f   values, proposals, king    Berman, Garay and Perry 1989
 */
import { integerWithin, type OptionNames, outOfRange, resolveOptions } from '@dsys/codec';
import { tally } from '../majority.ts';
import { checkValues } from '../validation.ts';
import type { Rounds, Value } from './rounds.ts';

const OPTION_NAMES: OptionNames<PhaseKingOptions<Value>> = { traitors: true, roundsPerPhase: true, values: true };

/** Options of {@link phaseKing}. */
export interface PhaseKingOptions<V extends Value> {
  /** Number of traitors to tolerate (f), from 0 to 10. */
  readonly traitors: number;
  /**
   * Rounds per phase. 2 requires n > 4f, and 3 requires n > 3f.
   *
   * @defaultValue 3
   */
  readonly roundsPerPhase?: 2 | 3;
  /**
   * The possible values.
   *
   * @defaultValue `[0, 1]`
   */
  readonly values?: readonly V[];
}

/** A general's state in {@link phaseKing}. */
export interface PhaseKingState<V extends Value = Value> {
  readonly me: number;
  readonly nodes: number;
  readonly value: V;
  /** The value that n − f generals reported in this phase, or null. */
  readonly proposal: V | null;
  /** Whether `value` has enough support to ignore the king. */
  readonly isSure: boolean;
}

type Step = 'values' | 'proposals' | 'king';

/**
 * Returns the Phase King protocol, with general p as the king of phase p.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { phaseKing, run } from '@dsys/generals';
 *
 * console.log(run(phaseKing({ traitors: 1 }), { nodes: 4, input: [0, 1, 1, 0], traitors: [0] }).agreement); // → true
 * ```
 */
export function phaseKing<V extends Value = 0 | 1>(options: PhaseKingOptions<V>): Rounds<PhaseKingState<V>, V, V> {
  const { traitors: f, roundsPerPhase = 3 } = resolveOptions('phaseKing', options, OPTION_NAMES);
  integerWithin('traitors', f, 0, 10);
  if (roundsPerPhase !== 2 && roundsPerPhase !== 3) throw outOfRange('roundsPerPhase', '2 or 3', roundsPerPhase);

  const values = checkValues(options.values, [0, 1]);
  const steps: readonly Step[] = roundsPerPhase === 2 ? ['values', 'king'] : ['values', 'proposals', 'king'];

  const stepOf = (round: number): Step => steps[(round - 1) % steps.length]!;
  const kingOf = (round: number): number => Math.floor((round - 1) / steps.length);

  /** Counts the votes per value, including the general's own. Only each sender's first message counts. */
  const votesOf = (own: V | null, heard: readonly (readonly V[])[]): Map<V, number> => {
    const votes = heard.flatMap((messages) => (values.includes(messages[0]!) ? [messages[0]!] : []));
    return tally(own === null ? votes : [...votes, own]);
  };

  const afterValues = (state: PhaseKingState<V>, heard: readonly (readonly V[])[]): PhaseKingState<V> => {
    const [value, count] = mostFrequent(votesOf(state.value, heard), values);
    const { nodes } = state;
    if (roundsPerPhase === 2) return { ...state, value, isSure: count > nodes / 2 + f };
    return { ...state, proposal: count >= nodes - f ? value : null };
  };

  const afterProposals = (state: PhaseKingState<V>, heard: readonly (readonly V[])[]): PhaseKingState<V> => {
    const [value, count] = mostFrequent(votesOf(state.proposal, heard), values);
    // A value with more than f proposals was proposed by a loyal general. There is at most one such value, because
    // loyal generals never propose different values in one phase.
    if (count <= f) return { ...state, isSure: false };
    return { ...state, value, isSure: count >= state.nodes - f };
  };

  const afterKing = (state: PhaseKingState<V>, king: number, [order]: readonly V[]): PhaseKingState<V> => {
    const next = { ...state, proposal: null, isSure: false };
    if (state.isSure || king === state.me) return next;
    return { ...next, value: values.includes(order!) ? order! : values[0]! };
  };

  return {
    rounds: (f + 1) * steps.length,
    values,
    begin: (me, value, nodes) => ({ me, nodes, value, proposal: null, isSure: false }),
    say({ me, value, proposal }, round) {
      const step = stepOf(round);
      if (step === 'values') return [value];
      if (step === 'proposals') return proposal === null ? [] : [proposal];
      return kingOf(round) === me ? [value] : [];
    },
    hear(state, round, heard) {
      const step = stepOf(round);
      if (step === 'values') return afterValues(state, heard);
      if (step === 'proposals') return afterProposals(state, heard);
      const king = kingOf(round);
      return afterKing(state, king, heard[king] ?? []);
    },
    decide: ({ value }) => value,
    lies({ round, from }) {
      if (stepOf(round) === 'king' && kingOf(round) !== from) return [];
      return [[...values, null]];
    },
  };
}

/** Returns the value with the most votes, and its vote count. A tie goes to the earlier value in `values`. */
function mostFrequent<V>(votes: ReadonlyMap<V, number>, values: readonly V[]): [value: V, count: number] {
  let best: [V, number] = [values[0]!, votes.get(values[0]!) ?? 0];
  for (const value of values) {
    const count = votes.get(value) ?? 0;
    if (count > best[1]) best = [value, count];
  }
  return best;
}
