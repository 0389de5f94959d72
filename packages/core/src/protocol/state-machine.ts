import type { Entry } from './output.ts';

/**
 * The application's replicated state machine. It must be deterministic, with no clock or randomness, so that all
 * replicas reach the same state.
 *
 * Calls never overlap: each starts after the previous one's promise has resolved. The exception is a snapshot's stream,
 * which is read while further entries are applied. If a call throws or rejects, the node stops, because the state is
 * then unknown.
 *
 * A snapshot is a byte stream, whose chunk boundaries are not preserved. To save and restore the state as one buffer,
 * use {@link withBufferedSnapshots}.
 */
export interface StateMachine {
  /**
   * Applies committed entries in order, and returns one result for each. A pending promise delays the next batch, but
   * not the protocol.
   *
   * Batches differ between nodes, so no result may depend on where one ends. They are sized so that the synchronous part
   * of this call takes about 10 ms.
   *
   * Return an error result for an invalid command, and never throw for one. The entry is already committed, so it would
   * stop every node, and again after each restart, until the nodes run a state machine that handles it.
   */
  apply(entries: readonly Entry[]): readonly Uint8Array[] | Promise<readonly Uint8Array[]>;
  /**
   * Returns the state as a stream. It must capture the state synchronously, either in this call or in the stream's
   * first `next()`, which follows immediately. The remaining chunks are read later, while further entries are applied.
   * Do not change a chunk after yielding it.
   *
   * @param point - The snapshot's position in the log, for a state machine with {@link StateMachine.appliedIndex}.
   */
  snapshot(point?: { readonly index: number }): AsyncIterable<Uint8Array>;
  /**
   * Replaces the state with a snapshot. Build the new state separately and then swap it in, so that reads never see a
   * partial state.
   *
   * @param chunks - The bytes that `snapshot` yielded, in order, but **split at arbitrary positions**: a chunk can end
   * inside a record or a UTF-8 character. An empty snapshot may have no chunk. The state machine may keep the chunks,
   * but must not change them.
   * @param point - The snapshot's position in the log, for a state machine with {@link StateMachine.appliedIndex}.
   */
  restore(chunks: AsyncIterable<Uint8Array>, point?: { readonly index: number }): Promise<void>;
  /**
   * Returns the last index whose effects are durable. Implement it only if the state machine persists its own state.
   * Entries up to this index are not applied again after a restart. Without this method, the state machine must start
   * empty, or entries are applied twice. `replicate` requires that; the guide "Replicated SQLite" has an example.
   *
   * Also store the `point.index` that `snapshot` and `restore` receive as the applied index. A snapshot can end at an
   * entry that `apply` never receives, such as a new leader's no-op. A state machine that reports a lower index is
   * restored from that snapshot at every start.
   */
  appliedIndex?(): number;
}
