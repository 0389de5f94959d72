/** Adapts a state machine whose snapshot is one buffer to the streams that a node reads and writes. */
import { isUint8Array, joinBytes, wrongType } from '@dsys/codec';
import type { StateMachine } from './state-machine.ts';

/** A node checksums each chunk without a pause, and yields to the event loop between chunks. */
const CHUNK_BYTES = 65_536;

/** A {@link StateMachine} whose snapshot is one buffer. Pass it to {@link withBufferedSnapshots}. */
export interface BufferedStateMachine extends Pick<StateMachine, 'apply'> {
  /**
   * Serializes the whole state. It must be synchronous. The bytes are copied, so later entries may change them.
   *
   * @param point - The snapshot's position in the log, for a state machine with {@link StateMachine.appliedIndex}.
   */
  snapshot(point?: { readonly index: number }): Uint8Array;
  /**
   * Replaces the state with a snapshot.
   *
   * @param bytes - Exactly the bytes that `snapshot` returned, in a new buffer that the state machine may keep.
   * @param point - The snapshot's position in the log, for a state machine with {@link StateMachine.appliedIndex}.
   */
  restore(bytes: Uint8Array, point?: { readonly index: number }): void | Promise<void>;
  /** Returns the index of the last entry in durable state; see {@link StateMachine.appliedIndex}. */
  appliedIndex?(): number;
}

/**
 * Wraps a state machine that saves and restores its state as one buffer, so that it need not handle chunks. The wrapper
 * adds nothing to the bytes, so it also restores the snapshots of a streaming state machine with the same encoding.
 *
 * The snapshot must fit in memory twice, and the node sends no heartbeats while the state is serialized. If that takes
 * a noticeable part of the election timeout, implement the streams of {@link StateMachine} instead.
 *
 * @returns A state machine for any node. To add sessions, pass it to `withSessions`.
 * @throws TypeError if `apply`, `snapshot` or `restore` is missing.
 * @example
 * ```ts
 * import { withBufferedSnapshots } from '@dsys/core';
 *
 * const [encoder, decoder] = [new TextEncoder(), new TextDecoder()];
 * let notes: string[] = [];
 * const stateMachine = withBufferedSnapshots({
 *   apply: (entries) => entries.map(({ bytes }) => encoder.encode(`${notes.push(decoder.decode(bytes))}`)),
 *   snapshot: () => encoder.encode(JSON.stringify(notes)),
 *   restore(bytes) {
 *     notes = JSON.parse(decoder.decode(bytes));
 *   },
 * });
 * ```
 */
export function withBufferedSnapshots(stateMachine: BufferedStateMachine): StateMachine {
  for (const method of ['apply', 'snapshot', 'restore'] as const) {
    if (typeof stateMachine?.[method] !== 'function') {
      throw wrongType(`stateMachine.${method}`, 'a function', stateMachine?.[method]);
    }
  }

  const wrapped: StateMachine = {
    apply: (entries) => stateMachine.apply(entries),
    snapshot(point) {
      const bytes = stateMachine.snapshot(point);
      if (!isUint8Array(bytes)) throw wrongType('the result of stateMachine.snapshot()', 'a Uint8Array', bytes);
      // Further entries are applied while the chunks are read. `slice` would not copy a Buffer.
      return chunksOf(new Uint8Array(bytes));
    },
    async restore(chunks, point) {
      await stateMachine.restore(await joinChunks(chunks), point);
    },
  };

  if (stateMachine.appliedIndex !== undefined) wrapped.appliedIndex = stateMachine.appliedIndex.bind(stateMachine);
  return wrapped;
}

async function* chunksOf(bytes: Uint8Array): AsyncGenerator<Uint8Array> {
  for (let at = 0; at < bytes.length; at += CHUNK_BYTES) yield bytes.subarray(at, at + CHUNK_BYTES);
}

async function joinChunks(chunks: AsyncIterable<Uint8Array>): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const chunk of chunks) parts.push(chunk);
  return joinBytes(parts);
}
