import type { Ref } from '@dsys/core';
import type { Value } from '../synchronous/rounds.ts';

/** A node's options for one agreement under {@link toProtocol}. */
export interface RoundsOptions<V extends Value = Value> {
  /** Name of the agreement, 1 to 200 bytes. It must be the same on all nodes and must never be reused. */
  readonly agreement: string;
  /** IDs of all nodes (2 to 64), in the same order on every node. The index is the general's number. */
  readonly nodes: readonly string[];
  /** The node's initial value. If the protocol has a commander, only the commander's value is used. */
  readonly input: V;
  /** Duration of a round in milliseconds, from 1 to 3,600,000. It must exceed twice the maximum message delay. */
  readonly roundMs: number;
}

/** One node's messages to another in a round. It is sent even if it is empty, because it also starts the receiver. */
export interface RoundFrame<Message = unknown> {
  readonly agreement: string;
  readonly round: number;
  readonly said: readonly Message[];
  /** The signatures in these messages, in the order in which the protocol names them. */
  readonly signatures: readonly string[];
}

/** The input that starts the agreement, unless it is already running. It is answered with the decision. */
export interface StartInput {
  readonly type: 'begin';
  readonly ref: Ref;
}

/** The answer to `begin`, once the last round is over. */
export interface Decided<V extends Value = Value> {
  readonly outcome: 'decided';
  readonly value: V;
}

/**
 * A rejection: the protocol accepts no commands (`no-commands`), or the node has restarted and lost its state
 * (`restarted`).
 */
export interface Rejected {
  readonly outcome: 'no-commands' | 'restarted';
}

/** The protocol types of {@link toProtocol}. */
export type RoundsTypes<Message = unknown, V extends Value = Value> = {
  options: RoundsOptions<V>;
  message: RoundFrame<Message>;
  writes: never;
  answer: Decided<V> | Rejected;
  event:
    | { readonly type: 'decided'; readonly value: V }
    | { readonly type: 'late'; readonly from: string; readonly round: number };
  input: StartInput;
};

/** Signs for the local node and verifies all nodes' signatures. Both functions must be deterministic, as Ed25519 is. */
export interface Keys {
  /** Signs a text as the local node `by`. */
  sign(by: string, text: string): string;
  /** Returns whether the signature is valid. It must not throw for any input. */
  verify(by: string, text: string, signature: string): boolean;
}
