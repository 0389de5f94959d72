/**
 * Signed messages, SM(m): Lamport, Shostak and Pease 1982, §4. It withstands m traitors among any number of generals, since
 * a signed order can't be changed on its way:
 *
 *     round 1    0 signs "attack"                       attack:0
 *     round 2    2 signs that and passes it on          attack:0:2
 *     round 3    3 signs that and passes it on          attack:0:2:3
 *
 * A general believes in round r only an order with r signatures. With m traitors and m + 1 signatures one of them is loyal, and
 * has passed the order on to everybody: so all loyal generals end with the same set of orders, and choose alike from it.
 *
 * Two orders are enough to show that the commander is a traitor. So nobody relays a third (Dolev and Strong 1983, §3).
 */
import { type OptionNames, resolveOptions } from '@dsys/codec';
import { checkInteger, checkValues, isListOfGenerals, isValue } from './checked.js';
import { COMMANDER, generalsOutside, pathsTo } from './paths.js';
import type { Place, Rounds, Signature, Value } from './rounds.js';

const OPTION_NAMES: OptionNames<SignedOptions<Value>> = { traitors: true, values: true };

/** An order and its signers, the commander first and the sender last. Each signs the order and all signatures before. */
export interface SignedOrder<V extends Value = Value> {
  readonly order: V;
  readonly signers: readonly number[];
}

/** The orders that one general has seen, and those that it will pass on in the next round. */
export interface Seen<V extends Value = Value> {
  readonly me: number;
  readonly nodes: number;
  /** The commander's own order; for all others the default. */
  readonly order: V;
  readonly orders: readonly V[];
  readonly relay: readonly SignedOrder<V>[];
}

/** The size of SM(m), and its orders. */
export interface SignedOptions<V extends Value> {
  /** The number of traitors that it is to withstand, the paper's m: 0..16. There are m + 1 rounds. */
  readonly traitors: number;
  /** The orders; the first stands for silence and for two orders. Default `['retreat', 'attack']`. */
  readonly values?: readonly V[];
}

const MOST_ORDERS = 2;
/** 2^64 combinations are more steps than `exploreAll` can be allowed. */
const MOST_CHAINS = 64;

/**
 * SM(m) with general 0 as the commander. A loyal one costs (n−1) + (n−1)(n−2) messages, for every m from 1 on. Signatures
 * are symbols here: the harness sees to it that nobody forges one. Throws `RangeError` or `TypeError`.
 */
export function signedMessages<V extends Value = 'retreat' | 'attack'>(
  options: SignedOptions<V>,
): Rounds<Seen<V>, SignedOrder<V>, V> {
  const { traitors } = resolveOptions('signedMessages', options, OPTION_NAMES);
  const rounds = checkInteger('traitors', traitors, 0, 16) + 1;
  const values = checkValues(options.values, ['retreat', 'attack']);

  return {
    rounds,
    values,
    commander: COMMANDER,
    begin(me, order, nodes) {
      const relay = me === COMMANDER ? [{ order, signers: [] }] : [];
      return { me, nodes, order, orders: [], relay };
    },
    say: ({ me, relay }, _round, to) =>
      relay
        .filter(({ signers }) => !signers.includes(to))
        .map(({ order, signers }) => ({ order, signers: [...signers, me] })),
    hear(state, round, heard) {
      if (state.me === COMMANDER) return { ...state, relay: [] };
      const orders = [...state.orders];
      const relay: SignedOrder<V>[] = [];
      for (const [from, messages] of heard.entries())
        for (const message of messages) {
          if (!isSound(message, { round, from, to: state.me })) continue;
          const { order, signers } = message;
          if (!values.includes(order) || orders.includes(order) || orders.length === MOST_ORDERS) continue;
          orders.push(order);
          relay.push({ order, signers });
        }
      return { ...state, orders, relay };
    },
    decide({ me, order, orders }) {
      if (me === COMMANDER) return order;
      return orders.length === 1 ? orders[0]! : values[0]!;
    },
    lies: (place: Place<SignedOrder<V>, V>) =>
      chainsOf(place)
        .flatMap((signers) => values.map((order) => ({ order, signers })))
        .filter(place.canSay)
        .map((message) => [null, message]),
    signatures: signaturesOf,
  };
}

/**
 * The signers of all orders that a traitor can pass on in this round. There may be millions, so each length stops at
 * `MOST_CHAINS`. `exploreAll` misses none by that: a chain that can be signed could be sent a round after its last signature, and
 * so many choices in one place are more than any limit.
 */
function chainsOf<V extends Value>({ round, from, to, nodes, values, canSay }: Place<SignedOrder<V>, V>): number[][] {
  if (from === COMMANDER || to === COMMANDER || round === 1) return pathsTo(round, from, to, nodes);
  const canSign = (signers: readonly number[]): boolean => values.some((order) => canSay({ order, signers }));
  let chains = [[COMMANDER]].filter(canSign);
  for (let length = 2; length < round; length++) {
    const longer: number[][] = [];
    for (const chain of chains)
      for (const next of generalsOutside([...chain, from, to], nodes))
        if (longer.length < MOST_CHAINS && canSign([...chain, next])) longer.push([...chain, next]);
    chains = longer;
  }
  return chains.map((chain) => [...chain, from]);
}

interface Link {
  readonly round: number;
  readonly from: number;
  readonly to: number;
}

/** Whether this chain can have come in this round from this general: one signature a round, none twice, none of mine. */
function isSound<V extends Value>(message: SignedOrder<V>, { round, from, to }: Link): boolean {
  const signers = signersOf(message);
  return (
    signers.length === round &&
    signers[0] === COMMANDER &&
    signers.at(-1) === from &&
    !signers.includes(to) &&
    new Set(signers).size === signers.length
  );
}

function signaturesOf<V extends Value>(message: SignedOrder<V>): Signature[] {
  const signers = signersOf(message);
  let text = signers.length === 0 ? '' : JSON.stringify(message.order);
  return signers.map((by) => {
    const signature = { by, text };
    text += `:${by}`;
    return signature;
  });
}

/** The signers, or none for what is no chain. The text of all signatures grows with the square of a chain's length. */
const signersOf = (message: SignedOrder): readonly number[] =>
  isListOfGenerals(message?.signers) && isValue(message.order) ? message.signers : [];
