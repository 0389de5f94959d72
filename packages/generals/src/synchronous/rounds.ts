/**
 * The synchronous round model:
 *
 *     begin ──► say ──► hear ──► say ──► hear ──► … ──► decide
 *               └─ round 1 ─┘    └─ round 2 ─┘
 *
 * In each round, all generals send simultaneously and then receive. No message is lost or late, a missing message is
 * detected, and senders are authenticated. These are assumptions A1 to A3 of Lamport, Shostak and Pease, *The Byzantine
 * Generals Problem* (1982). Generals are numbered 0..nodes−1.
 *
 * Traitors also send simultaneously here. On a real network, a traitor can wait and relay a signature within the same
 * round (a rushing adversary), which a signing protocol must tolerate too.
 */

/** An order, or any other value that can be agreed on. */
export type Value = string | number | boolean;

/**
 * A synchronous protocol for any number of generals: `begin` initializes a node, `say` sends, `hear` receives, and
 * `decide` returns the result.
 *
 * The functions must be pure, and states and messages must be JSON. They are frozen, so modifying one throws
 * `TypeError`.
 */
export interface Rounds<State, Message, V extends Value = Value> {
  /** The number of rounds, 1..64. */
  readonly rounds: number;
  /**
   * The possible values. There must be at least two.
   *
   * @defaultValue `[0, 1]`
   */
  readonly values?: readonly V[];
  /**
   * The general whose order the others must obey.
   *
   * @defaultValue none: every general has its own input
   */
  readonly commander?: number;
  /** Returns the initial state of general `me`. If there is a commander, the other generals get `values[0]`. */
  begin(me: number, value: V, nodes: number): State;
  /** Returns the messages to send to general `to`. Rounds are numbered from 1. */
  say(state: State, round: number, to: number): readonly Message[];
  /**
   * Returns the state after a round. `heard[i]` contains the messages from general i, and is arbitrary if that general
   * is a traitor.
   */
  hear(state: State, round: number, heard: readonly (readonly Message[])[]): State;
  /** Returns the decision after the last round. */
  decide(state: State): V;
  /**
   * Lists the messages that a traitor may send, each as a list of alternatives in which `null` means omission.
   * {@link exploreAll} tries all combinations and nothing else. If `hear` accepts several messages from one general,
   * list each of them.
   */
  lies?(place: SendContext<Message, V>): readonly (readonly (Message | null)[])[];
  /**
   * Returns the signatures in a message. A traitor can reuse signatures that any traitor has received, but cannot forge
   * a loyal general's. The function must accept arbitrary input, because a traitor can send anything.
   */
  signatures?(message: Message): readonly Signature[];
}

/** The statement that a general has signed this text. */
export interface Signature {
  readonly by: number;
  readonly text: string;
}

/** The context in which a traitor sends to a loyal general. */
export interface SendContext<Message, V extends Value = Value> {
  readonly round: number;
  /** The traitor. */
  readonly from: number;
  /** The loyal receiver. */
  readonly to: number;
  readonly nodes: number;
  readonly traitors: readonly number[];
  readonly values: readonly V[];
  /** Whether the traitors together have the signatures for this message. */
  canSay(message: Message): boolean;
}

/** The signatures available to the traitors: their own, and those that any of them has received. */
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

  /** Returns the keyring after a traitor has received these messages. */
  with(messages: readonly Message[]): Keyring<Message> {
    if (this.protocol.signatures === undefined || messages.length === 0) return this;
    const more = messages.flatMap((message) => this.protocol.signatures!(message)).map(named);
    return new Keyring(this.protocol, this.traitors, new Set([...this.heard, ...more]));
  }
}

const named = ({ by, text }: Signature): string => `${by} ${text}`;
