import type { Entry, Output } from '@dsys/core';
import type { EquivocationProof } from './evidence.js';
import type { PbftMessage } from './message.js';
import type { PbftOptions } from './options.js';
import type { PbftRecord } from './record.js';

/** A request at its place in the order. `bytes` is the operation. */
export interface PbftEntry extends Entry {
  readonly client: string;
  readonly timestamp: number;
}

/** The options that bound what waits at a replica: of one client, and of all. */
export type WaitingLimit = 'openRequests' | 'openBytes' | 'waitingRequests' | 'waitingBytes';

/** Beside *applied* and *unknown*, which every protocol has. Each says that this replica has not taken the request. */
export type PbftAnswer =
  /** The bytes are no request: see `encodeRequest`. */
  | { readonly outcome: 'malformed' }
  /** The operation is larger than the cluster's `requestBytes`. */
  | { readonly outcome: 'too-large'; readonly operationBytes: number }
  /** So many requests, or bytes of them, wait here that no more are taken: `limit` is the option that says how many. */
  | { readonly outcome: 'too-many-open'; readonly limit: WaitingLimit };

/** Something that users may want to know of. */
export type PbftEvent =
  /** The replica takes part in this view now; `primary` leads it. */
  | { readonly type: 'view'; readonly view: number; readonly primary: string }
  /** The replica has given up its view and asks for this one. */
  | { readonly type: 'viewChange'; readonly view: number }
  /** A replica has signed two votes that contradict each other. Told once of each: `verifyEquivocation` checks the proof. */
  | { readonly type: 'liar'; readonly accusation: EquivocationProof }
  /** This replica's disk has lost records, or is not its first: it votes no more. */
  | { readonly type: 'abstains'; readonly reason: 'damaged' | 'replaced' };

/** The words of this protocol. */
export type PbftTypes = {
  options: PbftOptions;
  message: PbftMessage;
  writes: readonly PbftRecord[];
  answer: PbftAnswer;
  event: PbftEvent;
  input: never;
};

export type Outputs = Output<PbftTypes>[];
