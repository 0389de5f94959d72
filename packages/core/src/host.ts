import type { Lane, NodeId } from '@dsys/transport';
import type { ApplyWork } from './apply-queue.js';
import type { Input, Ref } from './input.js';
import type { Answer, Output, Peer, ReadSnapshot, WriteSnapshot } from './output.js';
import type { Flush } from './persist-queue.js';
import type { ProtocolTypes } from './protocol-types.js';

/** The executor's calls to its driver. Each begins a piece of work and returns; none calls back. */
export interface Host<V extends ProtocolTypes> {
  /** Send this message to each of the nodes, encoded once. The executor never learns whether it arrives. */
  send(to: NodeId | readonly NodeId[], message: V['message'], lane: Lane): void;
  /** Append these records, then call `flushed`, `refused` or `failed`. */
  flush(flush: Flush): void;
  /** Do this to the state machine, then call `appliedDone` or `failed`. */
  apply(work: ApplyWork): void;
  /** Give this answer to the caller of this ref. Each ref is answered once. */
  answer(ref: Ref, answer: Answer<V>): void;
  /** Read this chunk, then call `snapshotRead`. */
  readSnapshot(request: ReadSnapshot): void;
  /** Write this chunk, then call `snapshotWritten`. */
  writeSnapshot(chunk: WriteSnapshot): void;
  /** Remove this snapshot. The executor doesn't wait for it. */
  removeSnapshot(name: string): void;
  /** Set the nodes that the transport must be able to reach from now on. */
  setPeers(peers: readonly Peer[]): void;
  /** Tell users of this event. */
  emit(event: V['event']): void;
  /** Called after each step, before its outputs are performed. */
  stepped?(input: Input<V> | null, outputs: readonly Output<V>[], now: number): void;
}

/** Limits of the work that gathers: integers from 1. */
export interface ExecutorLimits {
  /**
   * Most bytes in one flush, counted as `Storage.maxAppendBytes` counts them: 32 a record, and the record. One persist
   * alone may exceed it. Default 4 MiB.
   */
  readonly flushBytes?: number;
  /** Most entries, and bytes of them, in one batch for the state machine; one entry alone may exceed the bytes. Defaults 1,024 and 1 MiB. */
  readonly applyEntries?: number;
  readonly applyBytes?: number;
}
