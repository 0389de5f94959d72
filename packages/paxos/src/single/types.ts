import type { Ref } from '@dsys/core';
import type { PaxosMessage } from './message.ts';
import type { PaxosCoreOptions } from './options.ts';
import type { PaxosRecord } from './record.ts';

/** Results of a single-decree request, in addition to `unknown`, which every protocol can return. */
export type PaxosAnswer =
  /** The decision, which may be another node's value. */
  | { readonly outcome: 'chosen'; readonly value: Uint8Array }
  /** This node is not a proposer of the instance. */
  | { readonly outcome: 'not-a-proposer' }
  /** The value is larger than the option `valueBytes`. */
  | { readonly outcome: 'too-large'; readonly valueBytes: number };

/** Events of single-decree Paxos. */
export type PaxosEvent =
  | { readonly type: 'chosen'; readonly value: Uint8Array }
  /** This acceptor never votes again, because its storage is corrupted or was replaced. */
  | { readonly type: 'abstains'; readonly reason: 'damaged' | 'replaced' };

/** Inputs of single-decree Paxos, in addition to the inputs of every core. */
export type PaxosInput =
  /** Waits for the decision without proposing a value. */
  { readonly type: 'learn'; readonly ref: Ref };

/** The protocol types of single-decree Paxos. */
export type PaxosTypes = {
  options: PaxosCoreOptions;
  message: PaxosMessage;
  writes: readonly PaxosRecord[];
  answer: PaxosAnswer;
  event: PaxosEvent;
  input: PaxosInput;
};
