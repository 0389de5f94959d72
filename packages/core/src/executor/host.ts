import type { Lane, NodeId } from '@dsys/transport';
import type { Input, Ref } from '../protocol/input.ts';
import type { Answer, Output, Peer, ReadSnapshot, WriteSnapshot } from '../protocol/output.ts';
import type { ProtocolTypes } from '../protocol/protocol-types.ts';
import type { ApplyWork } from './apply-queue.ts';
import type { Flush } from './persist-queue.ts';

/**
 * The side effects that an {@link Executor} requests from its runtime. Each method starts the work and returns. None
 * may call back into the executor synchronously.
 */
export interface Host<V extends ProtocolTypes> {
  /** Encodes the message once and sends it to each node. The executor never learns whether it arrives. */
  send(to: NodeId | readonly NodeId[], message: V['message'], lane: Lane): void;
  /** Starts writing these records. Call `flushed`, `refused` or `failed` when it is done. */
  flush(flush: Flush): void;
  /** Passes this work to the state machine. Call `appliedDone` or `failed` when it is done. */
  apply(work: ApplyWork): void;
  /** Delivers the response to the caller of this ref. Each ref gets one response. */
  answer(ref: Ref, answer: Answer<V>): void;
  /** Starts reading a chunk. Call `snapshotRead` when it is done. */
  readSnapshot(request: ReadSnapshot): void;
  /** Starts writing a chunk. Call `snapshotWritten` when it is done. */
  writeSnapshot(chunk: WriteSnapshot): void;
  /** Removes a snapshot. The executor does not wait for completion. */
  removeSnapshot(name: string): void;
  /** Sets the nodes that the transport must be able to reach. */
  setPeers(peers: readonly Peer[]): void;
  /** Emits an event to the application. */
  emit(event: V['event']): void;
  /** Called after each step, before its outputs are performed. */
  stepped?(input: Input<V> | null, outputs: readonly Output<V>[], now: number): void;
}

/** Limits on batching. All are positive integers. */
export interface ExecutorLimits {
  /**
   * Maximum size of one flush, in bytes. As in `Storage.maxAppendBytes`, each record counts 32 extra bytes. A single
   * `persist` may exceed the limit.
   *
   * @defaultValue 4 MiB
   */
  readonly flushBytes?: number;
  /**
   * Maximum number of entries in one batch for the state machine. The driver passes fewer at first, and if they would
   * block the event loop for more than about 10 ms.
   *
   * @defaultValue 1,024
   */
  readonly applyEntries?: number;
  /**
   * Maximum size of one batch for the state machine, in bytes. A single entry may exceed it.
   *
   * @defaultValue 1 MiB
   */
  readonly applyBytes?: number;
}
