/**
 * An asynchronous agreement protocol, as pure functions. A node reacts to each message and waits for at most n − f
 * nodes, because f may never respond.
 *
 * Messages are broadcast to all nodes, including the sender. Duplicates must have no effect.
 */
import type { OptionNames } from '@dsys/codec';
import type { Ref } from '@dsys/core';
import type { Value } from '../synchronous/rounds.ts';

export interface Exchange<State, Message, V extends Value, Own extends object = object> {
  readonly name: string;
  /** Number of Byzantine nodes (f), or 0 for crash faults. */
  readonly maxByzantine: number;
  /** The names of the options that this protocol adds to `ExchangeOptions`. */
  readonly optionNames: OptionNames<Own>;
  /** Validates the options of node `me`. Throws `TypeError` or `RangeError`. */
  check(options: ExchangeOptions<V> & Own, me: number): void;
  begin(context: NodeContext<V, Own>): Turn<State, Message>;
  hear(state: State, from: number, message: Message, context: NodeContext<V, Own>): Turn<State, Message>;
  /** Returns the node's decision, or null. A decision never changes. */
  decision(state: State): V | null;
  /** Whether this is a message that a node of this protocol could send. */
  isMessage(value: unknown): boolean;
}

/** A node's number and options. */
export interface NodeContext<V extends Value, Own extends object = object> {
  readonly me: number;
  readonly options: ExchangeOptions<V> & Own;
}

export interface Turn<State, Message> {
  readonly state: State;
  readonly say: readonly Message[];
}

/** A node's options for one asynchronous agreement. */
export interface ExchangeOptions<V extends Value = Value> {
  /** Name of the agreement, 1 to 200 bytes. It must be the same on all nodes and must never be reused. */
  readonly agreement: string;
  /** IDs of all nodes (1 to 64), in the same order on every node. */
  readonly nodes: readonly string[];
  /** The node's initial value. */
  readonly input: V;
  /**
   * Retransmission interval in milliseconds, from 1 to 3,600,000.
   *
   * @defaultValue 1,000
   */
  readonly resendMs?: number;
}

/** A node's new messages since its last frame. A retransmission contains all its messages. */
export interface ExchangeFrame<Message = unknown, V extends Value = Value> {
  readonly agreement: string;
  readonly said: readonly Message[];
  /** The value that the sender has decided, or null. */
  readonly decided: V | null;
  /** Whether this is a retransmission. A stopped node responds to it with its decision. */
  readonly repeats: boolean;
}

/** The protocol types of an asynchronous agreement. The `begin` input is answered with the decision. */
export type ExchangeTypes<Message = unknown, V extends Value = Value, Own extends object = object> = {
  options: ExchangeOptions<V> & Own;
  message: ExchangeFrame<Message, V>;
  writes: never;
  answer: { readonly outcome: 'decided'; readonly value: V } | { readonly outcome: 'no-commands' | 'restarted' };
  event: { readonly type: 'decided'; readonly value: V };
  input: { readonly type: 'begin'; readonly ref: Ref };
};
