import type { Entry, Output } from '@dsys/core';
import type { EquivocationProof } from './authentication/evidence.ts';
import type { PbftMessage } from './message.ts';
import type { PbftCoreOptions } from './options.ts';
import type { CheckedChange } from './reconfiguration/types.ts';
import type { PbftRecord } from './storage/record.ts';

/** An ordered request, as the state machine receives it. `bytes` is the operation. */
export interface PbftEntry extends Entry {
  /** The name of the client that signed the request. */
  readonly client: string;
  /** The request's timestamp, which is unique per client. */
  readonly timestamp: number;
  /**
   * Marks a service's format upgrade. The reply cache consumes it, so the state machine never receives it.
   *
   * @internal
   */
  readonly isUpgrade?: true;
  /**
   * A service's format version at this entry. The reply cache sets it.
   *
   * @internal
   */
  readonly formatVersion?: number;
}

/**
 * The limit that a request exceeded. The values stand for the options `maxRequestsPerClient`, `maxBytesPerClient`,
 * `maxPendingRequests` and `maxPendingBytes`, in this order.
 */
export type WaitingLimit = 'openRequests' | 'openBytes' | 'waitingRequests' | 'waitingBytes';

/** The reasons why a replica rejects a request. All protocols also have the outcomes `applied` and `unknown`. */
export type PbftAnswer =
  /** The bytes are not the output of {@link encodeRequest}. */
  | { readonly outcome: 'malformed' }
  /** The operation is larger than the cluster's `requestBytes`. */
  | { readonly outcome: 'too-large'; readonly operationBytes: number }
  /** Too many requests or bytes are pending. `limit` identifies the limit. */
  | { readonly outcome: 'too-many-open'; readonly limit: WaitingLimit };

/**
 * An event of the protocol core. `PbftNode` emits `liar` as `equivocation`, and `abstains` as `votingDisabled`.
 */
export type PbftEvent =
  /** The replica has entered this view. */
  | { readonly type: 'view'; readonly view: number; readonly primary: string }
  /** The primary of this view has missed a deadline. The replica keeps voting until f + 1 replicas suspect it. */
  | { readonly type: 'suspicion'; readonly view: number }
  /** Requests of this client were dropped with the outcome `unknown`, because at most f replicas vouched for them. */
  | { readonly type: 'requestsExpired'; readonly client: string; readonly requests: number }
  /** These replicas have signed another snapshot than this replica for the checkpoint at `sequence`. */
  | { readonly type: 'stateDiverged'; readonly sequence: number; readonly replicas: readonly string[] }
  /** The replica has started a view change to this view. */
  | { readonly type: 'viewChange'; readonly view: number }
  /**
   * A replica has signed two conflicting votes. Emitted once per replica; {@link verifyEquivocation} checks the proof.
   */
  | { readonly type: 'liar'; readonly accusation: EquivocationProof }
  /** The replica has entered this epoch, whose configuration results from `change`. */
  | { readonly type: 'reconfigured'; readonly epoch: number; readonly change: CheckedChange }
  /** This replica does not vote, because its log has lost records, or because its disk or its key was replaced. */
  | { readonly type: 'abstains'; readonly reason: 'damaged' | 'replaced' };

/** The types of the PBFT protocol, as the type argument of `Protocol`, `Driver` and `System`. */
export type PbftTypes = {
  /** Options of a replica. */
  options: PbftCoreOptions;
  /** Messages between replicas. */
  message: PbftMessage;
  /** The records of one log write. */
  writes: readonly PbftRecord[];
  /** Rejections of a request. */
  answer: PbftAnswer;
  /** Events of the core. */
  event: PbftEvent;
  /**
   * Asks the primary for a checkpoint that includes this slot, sends the peers a `versionQuery` for a backup, or
   * reports how long a frame has waited for its verification, or the format version that a service has reached.
   */
  input:
    | { readonly type: 'requestCheckpoint'; readonly sequence: number }
    | { readonly type: 'queryVersions' }
    | { readonly type: 'serviceVersion'; readonly version: number }
    | { readonly type: 'slowVerification'; readonly delayMs: number };
};

export type Outputs = Output<PbftTypes>[];
