/**
 * A protocol in synchronous rounds, as five functions of plain data:
 *
 *     begin ──► say ──► hear ──► say ──► hear ──► … ──► decide
 *               └─ round 1 ─┘    └─ round 2 ─┘
 *
 * In each round every general says something to every other, all at once, and then hears what was said to it. Nothing is
 * lost or late: silence is noticed. Generals have the numbers 0..nodes−1, and each knows for certain whom it hears. These
 * are the assumptions A1 to A3 of Lamport, Shostak and Pease, *The Byzantine Generals Problem* (1982), §1.
 *
 * Traitors speak at once with the others too. Over a network a traitor can wait, and repeat a signature in the round in which
 * it heard it: a protocol that signs has to withstand that as well.
 */

/** An order, or any other value that can be agreed on. */
export type Value = string | number | boolean;

/**
 * A protocol for any number of generals. States and messages are JSON, and no function changes its arguments or draws random
 * numbers: that is why all executions can be tried. States and messages are frozen, so a change of them throws `TypeError`.
 */
export interface Rounds<State, Message, V extends Value = Value> {
  /** The number of rounds, 1..64. */
  readonly rounds: number;
  /** All values that can be agreed on, 2 or more. Default `[0, 1]`. */
  readonly values?: readonly V[];
  /** The general whose order the others are to obey. Without one each general begins with a value of its own. */
  readonly commander?: number;
  /** The state of general `me` before round 1. Where there is a commander, the others are given `values[0]`, whatever he orders. */
  begin(me: number, value: V, nodes: number): State;
  /** The messages to general `to` in this round, which counts from 1. */
  say(state: State, round: number, to: number): readonly Message[];
  /** The state after this round. `heard[i]` came from general i, who may be a traitor: it can be anything. */
  hear(state: State, round: number, heard: readonly (readonly Message[])[]): State;
  /** The value that is settled on after the last round. */
  decide(state: State): V;
  /**
   * The lies that are worth telling in a place: a list of messages that could be sent, and for each its versions; `null` is
   * silence. `exploreAll` tries all combinations, and no other lies: where `hear` takes several messages of one general, such as
   * two votes, the second must be named too.
   */
  lies?(place: Place<Message, V>): readonly (readonly (Message | null)[])[];
  /** The signatures in a message. A traitor can repeat one that a traitor has heard, and invent none of a loyal general. */
  signatures?(message: Message): readonly Signature[];
}

/** The statement that a general has signed this text. */
export interface Signature {
  readonly by: number;
  readonly text: string;
}

/** A traitor that is about to speak. */
export interface Place<Message, V extends Value = Value> {
  readonly round: number;
  readonly from: number;
  /** A loyal general. */
  readonly to: number;
  readonly nodes: number;
  readonly traitors: readonly number[];
  readonly values: readonly V[];
  /** Whether the traitors together have the signatures for this message. */
  canSay(message: Message): boolean;
}

/** The signatures that a set of traitors has: their own, and those of loyal generals that one of them has heard. */
export class Keyring<Message> {
  readonly heard: ReadonlySet<string>;
  private readonly protocol: Pick<Rounds<never, Message>, 'signatures'>;
  private readonly traitors: readonly number[];

  constructor(
    protocol: Pick<Rounds<never, Message>, 'signatures'>,
    traitors: readonly number[],
    heard: ReadonlySet<string> = new Set(),
  ) {
    this.protocol = protocol;
    this.traitors = traitors;
    this.heard = heard;
  }

  canSay(message: Message): boolean {
    const signatures = this.protocol.signatures?.(message) ?? [];
    return signatures.every((signature) => this.traitors.includes(signature.by) || this.heard.has(named(signature)));
  }

  /** The keyring after a traitor has heard these messages. */
  with(messages: readonly Message[]): Keyring<Message> {
    if (this.protocol.signatures === undefined || messages.length === 0) return this;
    const more = messages.flatMap((message) => this.protocol.signatures!(message)).map(named);
    return new Keyring(this.protocol, this.traitors, new Set([...this.heard, ...more]));
  }
}

const named = ({ by, text }: Signature): string => `${by} ${text}`;
