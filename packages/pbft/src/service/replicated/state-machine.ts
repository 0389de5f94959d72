/**
 * The state machine of a service. Its snapshot is the state as CBOR.
 *
 * Guarantee: a member that has restarted signs the same checkpoints as one that has not. Decoding changes which objects
 * are identical: a constant that a command has stored is no longer the constant in the code, so the next snapshot would
 * have other shared references. Every member therefore continues from its decoded checkpoint.
 */
import type { StateMachine } from '@dsys/core';
import type { PbftEntry } from '../../types.js';
import type { Executor } from './executor.js';

export function stateMachineOf(executor: Executor): StateMachine {
  const { runner } = executor;
  /** Pending while the state is encoded or replaced, which takes many time slices. It never rejects. */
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
    runner.state = await runner.serializer.load(chunks);
  }

  async function checkpoint(): Promise<Uint8Array[]> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of runner.serializer.snapshot()) chunks.push(chunk);
    await load(streamOf(chunks));
    return chunks;
  }

  return {
    apply(entries) {
      const execute = (): Uint8Array[] => entries.map((entry) => executor.execute(entry as PbftEntry));
      return busy === null ? execute() : busy.then(execute);
    },
    async *snapshot() {
      yield* await exclusively(checkpoint);
    },
    restore: (chunks) => exclusively(() => load(chunks)),
  };
}

async function* streamOf(chunks: readonly Uint8Array[]): AsyncGenerator<Uint8Array> {
  yield* chunks;
}
