/** The state of elections (Raft §5.2) and leadership transfers (thesis §3.10). */

import type { Ref } from '@dsys/core';
import type { NodeId } from '@dsys/transport';

/** The fields of a node's state for elections. */
export interface ElectionFields {
  /** The nodes that have granted a pre-vote or vote in the current election. */
  votes: NodeId[];
  /** When the election timeout expires, in ms. */
  electionAt: number;
  /** @internal The time of the last message from a leader, in ms. */
  heardAt: number;
  /** @internal The time of the last slow-link hint that counted as contact with a leader, in ms. */
  slowLinkAt?: number;
  /** @internal The latest term in which this node has acted on a leader-down hint, if any. */
  hintedTerm: number | null;

  /** @internal The leadership transfer in progress. A former leader keeps it until it knows the new leader. */
  transfer: Transfer | null;
  /** @internal Whether this candidate is the target of a leadership transfer. */
  isTransferTarget: boolean;
}

/** @internal A leadership transfer in progress. */
export interface Transfer {
  /** The caller's ref, or `null` if the leader started the transfer itself. */
  readonly ref: Ref | null;
  readonly to: NodeId;
  readonly until: number;
  /** The round in which TimeoutNow was last sent. */
  readonly askedRound: number | null;
}
