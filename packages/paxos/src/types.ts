import type { Ref } from '@dsys/core';
import type { PaxosMessage } from './message.js';
import type { PaxosOptions } from './options.js';
import type { PaxosRecord } from './record.js';

/** Beside *unknown*, which every protocol has. */
export type PaxosAnswer =
  /** The decision, whoever proposed it. */
  | { readonly outcome: 'chosen'; readonly value: Uint8Array }
  /** This node is no proposer of the instance. */
  | { readonly outcome: 'not-a-proposer' }
  /** The value is larger than the option `valueBytes`. */
  | { readonly outcome: 'too-large'; readonly valueBytes: number };

/** Something that users may want to know of. */
export type PaxosEvent =
  | { readonly type: 'chosen'; readonly value: Uint8Array }
  /** This acceptor's disk has lost records, or is not its first: it never votes again. */
  | { readonly type: 'abstains'; readonly reason: 'damaged' | 'replaced' };

/** Beside what can happen to any core. */
export type PaxosInput =
  /** Answered with the decision, once this node knows it. Nothing is proposed. */
  { readonly type: 'learn'; readonly ref: Ref };

/** The words of this protocol. */
export type PaxosTypes = {
  options: PaxosOptions;
  message: PaxosMessage;
  writes: readonly PaxosRecord[];
  answer: PaxosAnswer;
  event: PaxosEvent;
  input: PaxosInput;
};
