/**
 * Agreement on a bit among n > 3f nodes, in four rounds or so however the messages are ordered: Mostéfaoui, Moumen and Raynal,
 * *Signature-Free Asynchronous Binary Byzantine Consensus* (2015), §4. Each round:
 *
 *     value     my bit. f + 1 nodes say b: say it too. 2f + 1 do: b is possible, for no liar made it up alone
 *     aux       one bit that I found possible; hear n − f
 *     conf      all the bits that I heard so; hear n − f
 *     coin      my share of the round's coin; f + 1 shares open it
 *
 *     only b was confirmed, and the coin is b: decide b.  Only b, and it isn't: go on with b.  Both: go on with the coin.
 *
 * Why conf: the paper opens the coin after aux. A scheduler that sees it then makes the nodes that are still waiting find the
 * other bit, again and again, and nobody ever decides. After n − f nodes have confirmed, it is too late for that (MacBrough,
 * *Cobalt*, 2018, §4.3.2).
 */
import { type OptionNames, outOfRange, resolveOptions, unreachable, wrongType } from '@dsys/codec';
import type { Protocol } from '@dsys/core';
import type { Bit } from './ben-or.js';
import { checkInteger } from './checked.js';
import { type CoinShare, type CoinShares, isDealt, openCoin } from './common-coin.js';
import type { ExchangeTypes, Seat, Turn } from './exchange/exchange.js';
import { protocolOf } from './exchange/protocol-of.js';

const OPTION_NAMES: OptionNames<BinaryAgreementOptions> = { traitors: true };

/** The faults that the protocol is made for: it needs more than three times as many nodes. */
export interface BinaryAgreementOptions {
  /** The number of liars that it is to withstand, f: 0..20. */
  readonly traitors: number;
}

/** The node's coins, of `dealCoins`: used once, for one agreement. */
export interface Coins {
  readonly coins: CoinShares;
}

/** A word of one round. Only the first of each kind counts, but for `value`, which a node may say for both bits. */
export type AgreementMessage =
  | { readonly type: 'value' | 'aux'; readonly round: number; readonly bit: Bit }
  | { readonly type: 'conf'; readonly round: number; readonly bits: readonly Bit[] }
  | ({ readonly type: 'coin'; readonly round: number } & CoinShare);

/** By node: the first word of each kind. Objects, since a state is plain data. */
type ByNode<T> = Readonly<Record<number, T>>;

interface Round {
  readonly values: readonly [ByNode<true>, ByNode<true>];
  readonly aux: ByNode<Bit>;
  readonly conf: ByNode<readonly Bit[]>;
  readonly shares: ByNode<number>;
  /** The bits that this node has said, and those that 2f + 1 nodes have, in the order in which it found them possible. */
  readonly said: readonly Bit[];
  readonly possible: readonly Bit[];
  readonly step: 'value' | 'aux' | 'conf' | 'coin';
  /** The bits that were confirmed before this node opened the coin. */
  readonly confirmed: readonly Bit[];
}

interface AgreementState {
  readonly round: number;
  /** Older rounds too: a slower node may need this one's word to find a bit possible. */
  readonly rounds: Readonly<Record<number, Round>>;
  readonly decided: Bit | null;
}

const FRESH: Round = {
  ...{ values: [{}, {}], aux: {}, conf: {}, shares: {} },
  ...{ said: [], possible: [], step: 'value', confirmed: [] },
};
/** Words of so many rounds ahead are kept. Later ones come again, since every node repeats what it said. */
const ROUNDS_AHEAD = 8;

const countOf = (words: ByNode<unknown>): number => Object.keys(words).length;

type Step = Turn<AgreementState, AgreementMessage>;
type AgreementSeat = Seat<Bit, Coins>;

/** The protocol for `Driver` and worlds. A node's options have its `coins`. Throws `RangeError`. */
export function binaryAgreement(
  options: BinaryAgreementOptions,
): Protocol<ExchangeTypes<AgreementMessage, Bit, Coins>> {
  const f = checkInteger('traitors', resolveOptions('binaryAgreement', options, OPTION_NAMES).traitors, 0, 20);
  return protocolOf<AgreementState, AgreementMessage, Bit, Coins>({
    name: 'binary-agreement',
    liars: f,
    check({ nodes, input, coins }, me) {
      if (nodes.length <= 3 * f) throw outOfRange('nodes', `more than ${3 * f}`, nodes.length);
      if (input !== 0 && input !== 1) throw outOfRange('input', '0 or 1', input);
      if (!(Array.isArray(coins?.shares) && Array.isArray(coins.keys)))
        throw wrongType('coins', 'a hand of dealCoins', coins);
      if (coins.traitors !== f) throw outOfRange('coins', `dealt for ${f} traitors`, coins.traitors);
      // With the hand of another node no share would ever be right, and the agreement never end.
      const [own] = coins.shares;
      if (!(Array.isArray(own?.tags) && isDealt(coins, 1, me, me, own)))
        throw outOfRange('coins', `hand ${me} of dealCoins, as this is node ${me}`, 'another');
    },
    begin: ({ options: { input } }) => enter({ round: 0, rounds: {}, decided: null }, input),
    hear(state, from, message, seat) {
      const { round } = message;
      if (round > state.round + ROUNDS_AHEAD) return { state, say: [] };
      const heard = listen(state.rounds[round] ?? FRESH, from, message, seat);
      const next = { ...state, rounds: { ...state.rounds, [round]: heard } };
      return round > state.round ? { state: next, say: [] } : echo(next, round, f, seat);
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

/** Notes the first word of each kind from each node. */
function listen(round: Round, from: number, message: AgreementMessage, { me, options }: AgreementSeat): Round {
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

/** Repeats bits that f + 1 nodes say, in old rounds too, and finds those possible that 2f + 1 do. */
function echo(state: AgreementState, number: number, f: number, seat: AgreementSeat): Step {
  const round = state.rounds[number]!;
  const saidBy = (bit: Bit): number => countOf(round.values[bit]);
  const more = ([0, 1] as const).filter((bit) => saidBy(bit) > f && !round.said.includes(bit));
  const found = ([0, 1] as const).filter((bit) => saidBy(bit) > 2 * f && !round.possible.includes(bit));
  const next = { ...round, said: [...round.said, ...more], possible: [...round.possible, ...found] };
  const turn =
    number === state.round
      ? proceed({ ...state, rounds: { ...state.rounds, [number]: next } }, f, seat)
      : { state: { ...state, rounds: { ...state.rounds, [number]: next } }, say: [] };
  return { ...turn, say: [...more.map((bit) => ({ type: 'value', round: number, bit }) as const), ...turn.say] };
}

/** Takes the next step of the current round, if enough has been heard. Its own word comes back, and leads to the one after. */
function proceed(state: AgreementState, f: number, seat: AgreementSeat): Step {
  const { options } = seat;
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
      const heard = Object.values(round.aux).filter(isPossible);
      if (heard.length < enough) return nothing;
      return to({ step: 'conf' }, [{ type: 'conf', round: number, bits: distinct(heard) }]);
    }
    case 'conf': {
      const heard = Object.values(round.conf).filter((bits) => bits.every(isPossible));
      if (heard.length < enough) return nothing;
      const share = options.coins.shares[number - 1];
      const confirmed = distinct(heard.flat());
      if (share !== undefined) return to({ step: 'coin', confirmed }, [{ type: 'coin', round: number, ...share }]);
      // Without a share there is no word of its own to come back.
      return proceed(to({ step: 'coin', confirmed }, []).state, f, seat);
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

/** The coin of a round, or null while too few shares are known. When all dealt coins are spent, they take turns: safe, if slow. */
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
