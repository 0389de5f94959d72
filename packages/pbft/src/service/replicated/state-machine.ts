/**
 * The state machine of a service. Its snapshot is the state as CBOR.
 *
 * Guarantee: a member that has restarted signs the same checkpoints as one that has not. Decoding changes which objects
 * are identical: a constant that a command has stored is no longer the constant in the code, so the next snapshot would
 * have other shared references. Every member therefore continues from its decoded checkpoint.
 */
import type { Entry, StateMachine } from '@dsys/core';
import type { CallSlicer } from '@dsys/core/service/internal';
import { sha256 } from '@dsys/core/snapshots';
import type { PbftEntry } from '../../types.ts';
import type { Executor } from './executor.ts';

/** The SHA-256 of the encoded state directly after an entry. */
export interface StateChecksum {
  readonly index: number;
  readonly checksum: string;
  readonly isCheckpoint: boolean;
}

interface ReplayHooks {
  /** The checksums from before the restart, by entry index. */
  readonly expected: ReadonlyMap<number, string>;
  onMismatch(index: number): never;
  onChecksum(checksum: StateChecksum): void;
  onExecuted(): void;
}

export interface ServiceMachine extends StateMachine {
  /** Calls `onChecksum`, unless the state is a checkpoint, is invalid or cannot be serialized. It never rejects. */
  reportChecksum(): Promise<void>;
}

export function stateMachineOf(executor: Executor, slicer?: CallSlicer, hooks?: ReplayHooks): ServiceMachine {
  const { runner } = executor;
  /** The entry that produced the state. Null if the state was decoded, or if that entry has stopped the member. */
  let index: number | null = null;

  /** Pending while the state is encoded, replaced or changed in several time slices. It never rejects. */
  let busy: Promise<void> | null = null;

  function exclusively<T>(work: () => Promise<T>): Promise<T> {
    const result = busy === null ? work() : busy.then(work);
    const release = (): void => {
      if (busy === settled) busy = null;
    };
    const settled = result.then(release, release);
    busy = settled;
    return result;
  }

  async function load(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    index = null;
    runner.state = await runner.serializer.load(chunks);
  }

  /** Returns the checksum of the chunks. */
  async function encode(onChunk?: (chunk: Uint8Array) => void): Promise<string> {
    let digest = sha256();
    for await (const chunk of runner.serializer.snapshot()) {
      digest = digest.update(chunk);
      onChunk?.(chunk);
    }
    return digest.hex();
  }

  /** Returns null if the state cannot be serialized. That affects the member's health only at a checkpoint. */
  async function currentChecksum(): Promise<string | null> {
    const { error } = runner.serializer;
    const checksum = await encode().catch(() => null);
    runner.serializer.error = error;
    return checksum;
  }

  function execute(entry: Entry): Uint8Array {
    index = null;
    const result = executor.execute(entry as PbftEntry);
    index = entry.index;
    hooks?.onExecuted();
    return result;
  }

  /** Executes the entries that have no result yet. It returns a promise only if they take more than a time slice. */
  function executeFrom(entries: readonly Entry[], results: Uint8Array[]): Uint8Array[] | Promise<Uint8Array[]> {
    slicer?.start();
    while (results.length < entries.length) {
      results.push(execute(entries[results.length]!));
      const turn = slicer?.afterCall();
      if (turn !== undefined) return turn.then(() => executeFrom(entries, results));
    }
    return results;
  }

  async function executeAndVerify(entries: readonly Entry[], { expected, onMismatch }: ReplayHooks) {
    const results: Uint8Array[] = [];
    for (const [i, entry] of entries.entries()) {
      if (!expected.has(entry.index)) continue;
      await executeFrom(entries.slice(0, i + 1), results);
      if (expected.get(entry.index) === (await currentChecksum())) continue;
      index = null;
      onMismatch(entry.index);
    }
    return executeFrom(entries, results);
  }

  async function reportChecksum(): Promise<void> {
    if (index === null) return;
    const checksum = await currentChecksum();
    if (checksum !== null) hooks?.onChecksum({ index, checksum, isCheckpoint: false });
  }

  async function checkpoint(): Promise<Uint8Array[]> {
    const chunks: Uint8Array[] = [];
    const checksum = await encode((chunk) => chunks.push(chunk));
    if (index !== null) hooks?.onChecksum({ index, checksum, isCheckpoint: true });
    await load(streamOf(chunks));
    return chunks;
  }

  return {
    apply(entries) {
      if (hooks !== undefined && entries.some((entry) => hooks.expected.has(entry.index))) {
        return exclusively(() => executeAndVerify(entries, hooks));
      }
      if (busy !== null) return exclusively(async () => executeFrom(entries, []));
      const results = executeFrom(entries, []);
      return 'then' in results ? exclusively(() => results) : results;
    },
    async *snapshot() {
      yield* await exclusively(checkpoint);
    },
    reportChecksum: () => exclusively(reportChecksum),
    restore: (chunks) => exclusively(() => load(chunks)),
  };
}

async function* streamOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
