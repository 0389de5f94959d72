/**
 * Randomized consensus: Ben-Or, *Another Advantage of Free Choice* (1983). No deterministic asynchronous protocol
 * always terminates (Fischer, Lynch and Paterson), but this one terminates with probability 1.
 *
 *     each round     report the current bit; wait for n − f reports
 *                    propose the bit that a supermajority reported, or nothing; wait for n − f proposals
 *                    many proposals of v: decide v.  Some: adopt v.  None: flip a coin.
 *
 *     faults         supermajority      some      many                 n
 *     fail-stop      n / 2              1         f + 1                2f + 1    protocol A
 *     Byzantine      (n + f) / 2        f + 1     (n + f) / 2          5f + 1    protocol B
 *
 * Two supermajorities share a loyal node, so loyal nodes never propose different bits in one round. If a node decides,
 * every other node receives enough of the same proposals to adopt that bit for the next round.
 */
import { integerWithin, type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import { below, type Protocol, type Random, seededRandom, split } from '@dsys/core';
import { protocolOf } from '../adapters/exchange-protocol.ts';
import type { Exchange, ExchangeTypes, Turn } from './exchange.ts';

const OPTION_NAMES: OptionNames<BenOrOptions> = { faults: true, kind: true };

/** A value in binary consensus. */
export type Bit = 0 | 1;

/** Options of {@link benOr}. */
export interface BenOrOptions {
  /** Number of faulty nodes to tolerate (f), from 0 to 12. */
  readonly faults: number;
  /**
   * Fault model. `fail-stop` requires n > 2f, and `byzantine` requires n > 5f.
   *
   * @defaultValue `'byzantine'`
   */
  readonly kind?: 'fail-stop' | 'byzantine';
}

/** The additional node option of {@link benOr}. Nodes that share a seed still get different coins. */
export interface CoinSeed {
  /** A non-negative integer. With Byzantine faults, it must be secret. */
  readonly seed: number;
}

/** A report or a proposal in one round. A proposal of `null` means that the node proposes no bit. */
export interface BenOrMessage {
  readonly round: number;
  readonly step: 'report' | 'propose';
  readonly bit: Bit | null;
}

/** Vote thresholds. */
export interface Thresholds {
  /** A node proposes a bit if it has more than this many reports of it. */
  readonly majority: number;
  /** This many proposals make a node adopt the bit. */
  readonly some: number;
  /** A node decides a bit if it has more than this many proposals of it. */
  readonly many: number;
}

export function thresholdsOf(nodes: number, f: number, kind: 'fail-stop' | 'byzantine'): Thresholds {
  if (kind === 'fail-stop') return { majority: nodes / 2, some: 1, many: f };
  return { majority: (nodes + f) / 2, some: f + 1, many: (nodes + f) / 2 };
}

const countOf = (bits: readonly (Bit | null)[], bit: Bit): number => bits.filter((each) => each === bit).length;

/** The bit to propose after these reports, or null. */
export function proposalAfter(reports: readonly (Bit | null)[], { majority }: Thresholds): Bit | null {
  return ([0, 1] as const).find((bit) => countOf(reports, bit) > majority) ?? null;
}

/** Returns the bit to adopt (null means flip a coin), and whether it is decided. */
export function settle(
  proposals: readonly (Bit | null)[],
  { some, many }: Thresholds,
): { readonly bit: Bit | null; readonly isDecided: boolean } {
  const bit = ([0, 1] as const).find((each) => countOf(proposals, each) >= some) ?? null;
  return { bit, isDecided: bit !== null && countOf(proposals, bit) > many };
}

type Votes = readonly (Bit | null | undefined)[];

interface BenOrState {
  readonly nodes: number;
  readonly round: number;
  readonly step: BenOrMessage['step'];
  /** The first vote of each node, by round and step. */
  readonly votes: Readonly<Record<string, Readonly<Record<number, Bit | null>>>>;
  readonly random: Random;
  readonly decided: Bit | null;
}

/** Number of future rounds whose votes are buffered. Later votes can be dropped, because nodes retransmit. */
const ROUNDS_AHEAD = 8;

/**
 * Returns Ben-Or's randomized binary consensus protocol. Each node's options must include a `seed`.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { benOr } from '@dsys/generals';
 *
 * const protocol = benOr({ faults: 1, kind: 'fail-stop' }); // Needs at least 3 nodes.
 * ```
 */
export function benOr(options: BenOrOptions): Protocol<ExchangeTypes<BenOrMessage, Bit, CoinSeed>> {
  const { faults, kind = 'byzantine' } = resolveOptions('benOr', options, OPTION_NAMES, {
    suggestions: { traitors: 'faults' },
  });
  integerWithin('faults', faults, 0, 12);
  if (kind !== 'fail-stop' && kind !== 'byzantine') throw wrongType('kind', 'fail-stop or byzantine', kind);
  return protocolOf(benOrExchange(faults, kind));
}

export function benOrExchange(
  f: number,
  kind: 'fail-stop' | 'byzantine',
): Exchange<BenOrState, BenOrMessage, Bit, CoinSeed> {
  const fewest = (kind === 'fail-stop' ? 2 : 5) * f + 1;

  const advance = (state: BenOrState): Turn<BenOrState, BenOrMessage> => {
    const { nodes, round, step } = state;
    const votes: Votes = Object.values(state.votes[`${round} ${step}`] ?? {});
    if (votes.length < nodes - f) return { state, say: [] };

    const thresholds = thresholdsOf(nodes, f, kind);
    const received = votes as readonly (Bit | null)[];
    if (step === 'report') {
      return {
        state: { ...state, step: 'propose' },
        say: [{ round, step: 'propose', bit: proposalAfter(received, thresholds) }],
      };
    }

    const { bit, isDecided } = settle(received, thresholds);
    const random = { ...state.random };
    const next = bit ?? (below(random, 2) as Bit);
    const decided = state.decided ?? (isDecided ? next : null);
    const say: BenOrMessage = { round: round + 1, step: 'report', bit: next };
    return { state: { ...state, random, decided, round: round + 1, step: 'report' }, say: [say] };
  };

  return {
    name: 'ben-or',
    maxByzantine: kind === 'fail-stop' ? 0 : f,
    optionNames: { seed: true },
    check({ nodes, input, seed }) {
      if (nodes.length < fewest) throw outOfRange('nodes', `${fewest} or more`, nodes.length);
      if (input !== 0 && input !== 1) throw outOfRange('input', '0 or 1', input);
      integerWithin('seed', seed, 0, Number.MAX_SAFE_INTEGER);
    },
    begin({ me, options: { agreement, nodes, input, seed } }) {
      // Use new coins for each agreement, because other nodes have seen the previous ones.
      const random = split(seededRandom(seed), `coin ${me} ${agreement}`);
      const state: BenOrState = { nodes: nodes.length, round: 1, step: 'report', votes: {}, random, decided: null };
      return { state, say: [{ round: 1, step: 'report', bit: input }] };
    },
    hear(state, from, { round, step, bit }) {
      const name = `${round} ${step}`;
      const votes = state.votes[name] ?? {};
      if (round < state.round || round > state.round + ROUNDS_AHEAD || Object.hasOwn(votes, from)) {
        return { state, say: [] };
      }
      const kept = Object.entries(state.votes).filter(([key]) => Number.parseInt(key, 10) >= state.round);
      return advance({ ...state, votes: { ...Object.fromEntries(kept), [name]: { ...votes, [from]: bit } } });
    },
    decision: ({ decided }) => decided,
    isMessage(value) {
      const { round, step, bit } = (value ?? {}) as Partial<BenOrMessage>;
      const isBit = bit === 0 || bit === 1 || (bit === null && step === 'propose');
      return Number.isSafeInteger(round) && round! >= 1 && (step === 'report' || step === 'propose') && isBit;
    },
  };
}
