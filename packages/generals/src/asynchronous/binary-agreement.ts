/**
 * Binary Byzantine consensus for n > 3f, in about four expected rounds under any message order: Mostéfaoui, Moumen and
 * Raynal, *Signature-Free Asynchronous Binary Byzantine Consensus* (2015), §4. Each round has four steps:
 *
 *     value     broadcast the current bit; echo b after f + 1 votes; b is possible after 2f + 1 votes
 *     aux       broadcast one possible bit; wait for n − f
 *     conf      broadcast the set of aux bits received; wait for n − f
 *     coin      broadcast the share of this round's coin; f + 1 shares reveal it
 *
 * If only b was confirmed, keep b, and decide it if the coin equals b. If both bits were confirmed, adopt the coin.
 *
 * The paper reveals the coin right after aux. A scheduler that sees the coin can then steer the remaining nodes to the
 * other bit in every round. The conf step prevents this (MacBrough, *Cobalt*, 2018, §4.3.2).
 */
import { integerWithin, type OptionNames, outOfRange, resolveOptions, unreachable, wrongType } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import { protocolOf } from '../adapters/exchange-protocol.ts';
import type { Bit } from './ben-or.ts';
import { type CoinShare, type CoinShares, isDealt, openCoin } from './common-coin.ts';
import type { ExchangeTypes, NodeContext, Turn } from './exchange.ts';

const OPTION_NAMES: OptionNames<BinaryAgreementOptions> = { traitors: true };

/** Options of {@link binaryAgreement}. */
export interface BinaryAgreementOptions {
  /** Number of Byzantine nodes to tolerate (f), from 0 to 20. Requires n > 3f. */
  readonly traitors: number;
}

/** The additional node option of {@link binaryAgreement}. */
export interface Coins {
  /** This node's shares from {@link dealCoins}. Use them for only one agreement. */
  readonly coins: CoinShares;
}

/**
 * A message of one round. Only a node's first message of each type counts, except that it may send `value` for both
 * bits.
 */
export type AgreementMessage =
  | { readonly type: 'value' | 'aux'; readonly round: number; readonly bit: Bit }
  | { readonly type: 'conf'; readonly round: number; readonly bits: readonly Bit[] }
  | ({ readonly type: 'coin'; readonly round: number } & CoinShare);

/** Values by node number. An object instead of a `Map`, because states are JSON. */
type ByNode<T> = Readonly<Record<number, T>>;

interface Round {
  readonly values: readonly [ByNode<true>, ByNode<true>];
  readonly aux: ByNode<Bit>;
  readonly conf: ByNode<readonly Bit[]>;
  readonly shares: ByNode<number>;
  /** The bits that this node has broadcast. `possible` lists the bits with 2f + 1 votes, in order of discovery. */
  readonly said: readonly Bit[];
  readonly possible: readonly Bit[];
  readonly step: 'value' | 'aux' | 'conf' | 'coin';
  /** The bits that were confirmed before this node opened the coin. */
  readonly confirmed: readonly Bit[];
}

interface AgreementState {
  readonly round: number;
  /** Includes past rounds, because a slower node may still need this node's echo. */
  readonly rounds: Readonly<Record<number, Round>>;
  readonly decided: Bit | null;
}

const FRESH: Round = {
  ...{ values: [{}, {}], aux: {}, conf: {}, shares: {} },
  ...{ said: [], possible: [], step: 'value', confirmed: [] },
};
/** Number of future rounds whose messages are buffered. Later ones can be dropped, because nodes retransmit. */
const ROUNDS_AHEAD = 8;

const countOf = (words: ByNode<unknown>): number => Object.keys(words).length;

type Step = Turn<AgreementState, AgreementMessage>;
type AgreementContext = NodeContext<Bit, Coins>;

/**
 * Returns an asynchronous binary Byzantine consensus protocol that uses a common coin. Each node's options must include
 * its `coins` from {@link dealCoins}.
 *
 * @throws RangeError if `traitors` is out of range.
 * @example
 * ```ts
 * import { binaryAgreement } from '@dsys/generals';
 *
 * const protocol = binaryAgreement({ traitors: 1 }); // Needs at least 4 nodes.
 * ```
 */
export function binaryAgreement(
  options: BinaryAgreementOptions,
): Protocol<ExchangeTypes<AgreementMessage, Bit, Coins>> {
  const f = integerWithin('traitors', resolveOptions('binaryAgreement', options, OPTION_NAMES).traitors, 0, 20);
  return protocolOf<AgreementState, AgreementMessage, Bit, Coins>({
    name: 'binary-agreement',
    maxByzantine: f,
    optionNames: { coins: true },
    check({ nodes, input, coins }, me) {
      if (nodes.length <= 3 * f) throw outOfRange('nodes', `more than ${3 * f}`, nodes.length);
      if (input !== 0 && input !== 1) throw outOfRange('input', '0 or 1', input);
      if (!(Array.isArray(coins?.shares) && Array.isArray(coins.keys))) {
        throw wrongType('coins', 'one element of the result of dealCoins', coins);
      }
      if (coins.traitors !== f) throw outOfRange('coins', `dealt for ${f} traitors`, coins.traitors);

      // With another node's shares, no share would verify and the agreement would never terminate.
      const [own] = coins.shares;
      if (!(Array.isArray(own?.tags) && isDealt(coins, 1, me, me, own))) {
        throw outOfRange(
          'coins',
          `element ${me} of the result of dealCoins, because this is node ${me}`,
          'other shares',
        );
      }
    },
    begin: ({ options: { input } }) => enter({ round: 0, rounds: {}, decided: null }, input),
    hear(state, from, message, context) {
      const { round } = message;
      if (round > state.round + ROUNDS_AHEAD) return { state, say: [] };
      const received = recordMessage(state.rounds[round] ?? FRESH, from, message, context);
      const next = { ...state, rounds: { ...state.rounds, [round]: received } };
      return round > state.round ? { state: next, say: [] } : echo(next, round, f, context);
    },
    decision: ({ decided }) => decided,
    isMessage,
  });
}

/** Begins the next round with this bit. */
function enter(state: AgreementState, bit: Bit): Step {
  const round = state.round + 1;
  const fresh = { ...(state.rounds[round] ?? FRESH), said: [bit] };
  return {
    state: { ...state, round, rounds: { ...state.rounds, [round]: fresh } },
    say: [{ type: 'value', round, bit }],
  };
}

/** Records each node's first message of each type. */
function recordMessage(
  round: Round,
  from: number,
  message: AgreementMessage,
  { me, options }: AgreementContext,
): Round {
  switch (message.type) {
    case 'value':
      return { ...round, values: withAt(round.values, message.bit, { ...round.values[message.bit], [from]: true }) };
    case 'aux':
      return { ...round, aux: { [from]: message.bit, ...round.aux } };
    case 'conf':
      return { ...round, conf: { [from]: message.bits, ...round.conf } };
    case 'coin':
      if (!isDealt(options.coins, message.round, me, from, message)) return round;
      return { ...round, shares: { [from]: message.share, ...round.shares } };
    default:
      return unreachable(message);
  }
}

const withAt = <T>([zero, one]: readonly [T, T], bit: Bit, value: T): readonly [T, T] =>
  bit === 0 ? [value, one] : [zero, value];

/** Echoes bits with f + 1 votes, also in past rounds, and marks bits with 2f + 1 votes as possible. */
function echo(state: AgreementState, number: number, f: number, context: AgreementContext): Step {
  const round = state.rounds[number]!;
  const sendersOf = (bit: Bit): number => countOf(round.values[bit]);
  const more = ([0, 1] as const).filter((bit) => sendersOf(bit) > f && !round.said.includes(bit));
  const found = ([0, 1] as const).filter((bit) => sendersOf(bit) > 2 * f && !round.possible.includes(bit));
  const next = { ...round, said: [...round.said, ...more], possible: [...round.possible, ...found] };
  const turn =
    number === state.round
      ? proceed({ ...state, rounds: { ...state.rounds, [number]: next } }, f, context)
      : { state: { ...state, rounds: { ...state.rounds, [number]: next } }, say: [] };
  return { ...turn, say: [...more.map((bit) => ({ type: 'value', round: number, bit }) as const), ...turn.say] };
}

/**
 * Advances the current round by one step if enough messages have arrived. The node receives its own broadcast, which
 * triggers the following step.
 */
function proceed(state: AgreementState, f: number, context: AgreementContext): Step {
  const { options } = context;
  const { round: number } = state;
  const round = state.rounds[number]!;
  const enough = options.nodes.length - f;
  const isPossible = (bit: Bit): boolean => round.possible.includes(bit);

  const to = (change: Partial<Round>, say: readonly AgreementMessage[]): Step => ({
    state: { ...state, rounds: { ...state.rounds, [number]: { ...round, ...change } } },
    say,
  });

  const nothing = { state, say: [] };
  switch (round.step) {
    case 'value': {
      const [bit] = round.possible;
      return bit === undefined ? nothing : to({ step: 'aux' }, [{ type: 'aux', round: number, bit }]);
    }
    case 'aux': {
      const received = Object.values(round.aux).filter(isPossible);
      if (received.length < enough) return nothing;
      return to({ step: 'conf' }, [{ type: 'conf', round: number, bits: distinct(received) }]);
    }
    case 'conf': {
      const received = Object.values(round.conf).filter((bits) => bits.every(isPossible));
      if (received.length < enough) return nothing;
      const share = options.coins.shares[number - 1];
      const confirmed = distinct(received.flat());
      if (share !== undefined) return to({ step: 'coin', confirmed }, [{ type: 'coin', round: number, ...share }]);
      // A node without a coin share broadcasts nothing here, so no message would trigger its next step.
      return proceed(to({ step: 'coin', confirmed }, []).state, f, context);
    }
    case 'coin': {
      const coin = coinOf(round, number, f, options.coins);
      if (coin === null) return nothing;
      const [bit, other] = round.confirmed;
      if (other !== undefined) return enter(state, coin);
      return enter({ ...state, decided: state.decided ?? (bit === coin ? coin : null) }, bit!);
    }
    default:
      return unreachable(round.step);
  }
}

const distinct = (bits: readonly Bit[]): Bit[] => ([0, 1] as const).filter((bit) => bits.includes(bit));

/**
 * Returns the round's coin, or null if too few shares are known. After the dealt coins run out, the coin alternates,
 * which is safe but may be slow.
 */
function coinOf({ shares }: Round, number: number, f: number, { shares: dealt }: CoinShares): Bit | null {
  if (number > dealt.length) return (number % 2) as Bit;
  const known = Object.entries(shares).map(([node, share]) => [Number(node), share] as const);
  return known.length > f ? openCoin(new Map(known.slice(0, f + 1))) : null;
}

function isMessage(value: unknown): boolean {
  const { type, round, bit, bits, share, tags } = (value ?? {}) as Record<string, unknown>;
  if (!(Number.isSafeInteger(round) && (round as number) >= 1)) return false;
  if (type === 'value' || type === 'aux') return bit === 0 || bit === 1;
  if (type === 'conf') {
    if (!(Array.isArray(bits) && bits.length >= 1 && bits.length <= 2)) return false;
    return bits.every((each) => each === 0 || each === 1) && (bits.length === 1 || bits[0] < bits[1]);
  }
  const isNumber = (each: unknown): boolean =>
    Number.isSafeInteger(each) && (each as number) >= 0 && (each as number) < 2 ** 26;
  return type === 'coin' && isNumber(share) && Array.isArray(tags) && tags.every(isNumber);
}
