/**
 * Agreement without rounds of time. Messages arrive sometime, in any order; a node acts on each, and waits for n − f of them,
 * never for all, since f nodes may be silent for ever.
 *
 * An `Exchange` is such a protocol as functions of plain data. Its messages go to every node, itself included. It may hear a
 * message twice, and must then do nothing.
 */
import type { Ref } from '@dsys/core';
import type { Value } from '../rounds.js';

export interface Exchange<State, Message, V extends Value, Own extends object = object> {
  readonly name: string;
  /** The nodes that may lie, f. 0 where faulty nodes only stop. */
  readonly liars: number;
  /** Throws `RangeError` where so many nodes are too few, `TypeError` for wrong options of node `me`. */
  check(options: ExchangeOptions<V> & Own, me: number): void;
  begin(seat: Seat<V, Own>): Turn<State, Message>;
  hear(state: State, from: number, message: Message, seat: Seat<V, Own>): Turn<State, Message>;
  /** The value that this node has decided, or null. It stays. */
  decision(state: State): V | null;
  /** Whether this is a message that a node of this protocol could send. */
  isMessage(value: unknown): boolean;
}

/** The things that a node knows all along: its number and its options. */
export interface Seat<V extends Value, Own extends object = object> {
  readonly me: number;
  readonly options: ExchangeOptions<V> & Own;
}

export interface Turn<State, Message> {
  readonly state: State;
  readonly say: readonly Message[];
}

/** One node's part in one agreement: plain data. */
export interface ExchangeOptions<V extends Value = Value> {
  /** The name of this agreement, 1..200 bytes, the same on all nodes and never used again. */
  readonly agreement: string;
  /** All nodes, 1..64, in the same order everywhere. */
  readonly nodes: readonly string[];
  /** The value that this node begins with. */
  readonly input: V;
  /** The pause after which a node repeats what it has said, since a transport may lose frames: 1..3,600,000. Default 1,000. */
  readonly resendMs?: number;
}

/** The messages of a node since its last frame; in a repetition, all that it has ever sent. */
export interface ExchangeFrame<Message = unknown, V extends Value = Value> {
  readonly agreement: string;
  readonly said: readonly Message[];
  /** The value that the sender has decided, or null. */
  readonly decided: V | null;
  /** Whether this is a repetition. A node that has stopped answers it with its decision. */
  readonly repeats: boolean;
}

/** The vocabulary of an exchange. `begin` is answered with the decision. */
export type ExchangeTypes<Message = unknown, V extends Value = Value, Own extends object = object> = {
  options: ExchangeOptions<V> & Own;
  message: ExchangeFrame<Message, V>;
  writes: never;
  answer: { readonly outcome: 'decided'; readonly value: V } | { readonly outcome: 'no-commands' | 'restarted' };
  event: { readonly type: 'decided'; readonly value: V };
  input: { readonly type: 'begin'; readonly ref: Ref };
};
