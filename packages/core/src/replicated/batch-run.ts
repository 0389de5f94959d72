/** Applies the calls of one batch in order, in as many time slices as they need. */
import { decodeBatch, encodeBatchResults, MAX_BATCH_RESULT_BYTES } from './batch-format.ts';

/** Decides when a batch yields to the event loop. */
interface BatchSlicer {
  start(): void;
  afterCall(): Promise<void> | undefined;
}

export class BatchRun {
  private readonly calls: readonly Uint8Array[];
  private readonly apply: (call: Uint8Array, position: number) => Uint8Array;
  private readonly results: Uint8Array[] = [];
  private resultBytes = 0;

  constructor(batch: Uint8Array, apply: (call: Uint8Array, position: number) => Uint8Array) {
    this.calls = decodeBatch(batch);
    this.apply = apply;
  }

  get appliedCalls(): number {
    return this.results.length;
  }

  /** Applies the calls. It returns a promise only if they do not fit in the current time slice. */
  run(slicer: BatchSlicer | undefined): Promise<void> | undefined {
    const turn = this.runSlice(slicer);
    return turn?.then(() => {
      slicer!.start();
      return this.run(slicer);
    });
  }

  encodeResults(): Uint8Array {
    return encodeBatchResults(this.results);
  }

  /** Returns a promise of the next slice if calls remain. Those after too many bytes of results are not applied. */
  private runSlice(slicer: BatchSlicer | undefined): Promise<void> | undefined {
    const { calls, results } = this;
    for (;;) {
      const result = this.apply(calls[results.length]!, results.length);
      results.push(result);
      this.resultBytes += result.length;
      if (results.length === calls.length || this.resultBytes > MAX_BATCH_RESULT_BYTES) return undefined;

      const turn = slicer?.afterCall();
      if (turn !== undefined) return turn;
    }
  }
}
