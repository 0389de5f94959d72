import type { Ref } from '@dsys/core';
import type { Value } from '../rounds.js';

/** One node's part in one agreement: plain data. */
export interface RoundsOptions<V extends Value = Value> {
  /** The name of this agreement, 1..200 bytes, the same on all nodes and never used again: older messages then count for nothing. */
  readonly agreement: string;
  /** All nodes, 2..64, in the same order everywhere. The place in this list is the general's number. */
  readonly nodes: readonly string[];
  /** The value that this node begins with. Where there is a commander, only his counts. */
  readonly input: V;
  /** The length of a round, 1..3,600,000. Must be more than twice the time in which a message certainly arrives. */
  readonly roundMs: number;
}

/** All that one node says to another in a round. It is sent even if there is nothing to say, since it also starts the others. */
export interface RoundFrame<Message = unknown> {
  readonly agreement: string;
  readonly round: number;
  readonly said: readonly Message[];
  /** The signatures in these messages, in the order in which the protocol names them. */
  readonly signatures: readonly string[];
}

/** Begins the agreement, if no other node has. Answered with the decision. */
export interface Begin {
  readonly type: 'begin';
  readonly ref: Ref;
}

/** The answer to `begin`, once the last round is over. */
export interface Decided<V extends Value = Value> {
  readonly outcome: 'decided';
  readonly value: V;
}

/** Nothing was begun: a command was proposed, which nobody takes here, or the node was restarted and has forgotten what it said. */
export interface NotTaken {
  readonly outcome: 'no-commands' | 'restarted';
}

/** The vocabulary of a protocol in rounds over a network. */
export type RoundsTypes<Message = unknown, V extends Value = Value> = {
  options: RoundsOptions<V>;
  message: RoundFrame<Message>;
  writes: never;
  answer: Decided<V> | NotTaken;
  event:
    | { readonly type: 'decided'; readonly value: V }
    | { readonly type: 'late'; readonly from: string; readonly round: number };
  input: Begin;
};

/** Signs for the node that runs here, and checks the signatures of all. Both must be functions of their arguments, as Ed25519 is. */
export interface Keys {
  /** The signature of this node, `by`, under a text. */
  sign(by: string, text: string): string;
  /** Whether this is the signature of that node under the text. Must not throw, whatever the signature is. */
  verify(by: string, text: string, signature: string): boolean;
}
