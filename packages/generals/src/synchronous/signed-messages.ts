/**
 * Signed messages, SM(m): Lamport, Shostak and Pease 1982, §4. It tolerates m traitors among any number of generals,
 * because a signed order cannot be altered:
 *
 *     round 1    0 signs "attack"                       attack:0
 *     round 2    2 countersigns and relays it           attack:0:2
 *     round 3    3 countersigns and relays it           attack:0:2:3
 *
 * In round r, a general accepts only orders with r signatures. Among m + 1 signers, one is loyal and has relayed the
 * order to all others. So all loyal generals end with the same set of orders and make the same choice.
 *
 * Two orders prove that the commander is a traitor, so a third is never relayed (Dolev and Strong 1983, §3).
 */
import { integerWithin, type OptionNames, resolveOptions } from '@dsys/codec';
import { checkValues, isListOfGenerals, isValue } from '../validation.ts';
import { COMMANDER, generalsOutside, pathsTo } from './relay-paths.ts';
import type { Rounds, SendContext, Signature, Value } from './rounds.ts';

const OPTION_NAMES: OptionNames<SignedOptions<Value>> = { traitors: true, values: true };

/** An order and its signers, the commander first and the sender last. Each signs the order and all signatures before. */
export interface SignedOrder<V extends Value = Value> {
  readonly order: V;
  readonly signers: readonly number[];
}

/** A general's state in {@link signedMessages}: the orders that it has accepted, and the orders to relay next. */
export interface SignedState<V extends Value = Value> {
  readonly me: number;
  readonly nodes: number;
  /** The commander's order. Lieutenants hold the default value here. */
  readonly order: V;
  readonly orders: readonly V[];
  readonly relay: readonly SignedOrder<V>[];
}

/** Options of {@link signedMessages}. */
export interface SignedOptions<V extends Value> {
  /** Number of traitors to tolerate (the paper's m), from 0 to 16. The protocol takes m + 1 rounds. */
  readonly traitors: number;
  /**
   * The possible orders. The first is used if a general receives no order or conflicting orders.
   *
   * @defaultValue `['retreat', 'attack']`
   */
  readonly values?: readonly V[];
}

const MAX_ORDERS = 2;
/** 2^64 combinations are more steps than `exploreAll` can be allowed. */
const MAX_CHAINS = 64;

/**
 * Returns SM(m) with general 0 as the commander. With a loyal commander and m ≥ 1, it sends (n−1) + (n−1)(n−2)
 * messages. Signatures are symbolic: {@link run} and {@link exploreAll} drop forged ones.
 *
 * @throws TypeError or RangeError if an option is invalid.
 * @example
 * ```ts
 * import { run, signedMessages } from '@dsys/generals';
 *
 * console.log(run(signedMessages({ traitors: 1 }), { nodes: 3, input: 'attack', traitors: [2] }).validity); // → true
 * ```
 */
export function signedMessages<V extends Value = 'retreat' | 'attack'>(
  options: SignedOptions<V>,
): Rounds<SignedState<V>, SignedOrder<V>, V> {
  const { traitors } = resolveOptions('signedMessages', options, OPTION_NAMES);
  const rounds = integerWithin('traitors', traitors, 0, 16) + 1;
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
      for (const [from, messages] of heard.entries()) {
        for (const message of messages) {
          if (!isValidOrder(message, { round, from, to: state.me })) continue;
          const { order, signers } = message;
          if (!values.includes(order) || orders.includes(order) || orders.length === MAX_ORDERS) continue;
          orders.push(order);
          relay.push({ order, signers });
        }
      }

      return { ...state, orders, relay };
    },
    decide({ me, order, orders }) {
      if (me === COMMANDER) return order;
      return orders.length === 1 ? orders[0]! : values[0]!;
    },
    lies: (place: SendContext<SignedOrder<V>, V>) =>
      chainsOf(place)
        .flatMap((signers) => values.map((order) => ({ order, signers })))
        .filter(place.canSay)
        .map((message) => [null, message]),
    signatures: signaturesOf,
  };
}

/**
 * Returns the signature chains that a traitor can relay in this round. There may be millions, so each length is capped
 * at `MAX_CHAINS`. This does not make `exploreAll` incomplete, because that many choices already exceed any step
 * limit.
 */
function chainsOf<V extends Value>({
  round,
  from,
  to,
  nodes,
  values,
  canSay,
}: SendContext<SignedOrder<V>, V>): number[][] {
  if (from === COMMANDER || to === COMMANDER || round === 1) return pathsTo(round, from, to, nodes);

  const canSign = (signers: readonly number[]): boolean => values.some((order) => canSay({ order, signers }));
  let chains = [[COMMANDER]].filter(canSign);
  for (let length = 2; length < round; length++) {
    const longer: number[][] = [];
    for (const chain of chains) {
      for (const next of generalsOutside([...chain, from, to], nodes)) {
        if (longer.length < MAX_CHAINS && canSign([...chain, next])) longer.push([...chain, next]);
      }
    }
    chains = longer;
  }

  return chains.map((chain) => [...chain, from]);
}

interface Link {
  readonly round: number;
  readonly from: number;
  readonly to: number;
}

/** Validates a chain: one distinct signer per round, from the commander to the sender, excluding the receiver. */
function isValidOrder<V extends Value>(message: SignedOrder<V>, { round, from, to }: Link): boolean {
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

/**
 * Returns the signers, or an empty list for a malformed chain. The length is bounded, because the signed text grows
 * quadratically.
 */
const signersOf = (message: SignedOrder): readonly number[] =>
  isListOfGenerals(message?.signers) && isValue(message.order) ? message.signers : [];
