/**
 * Makes the calls of a workload and records their history.
 *
 * A slow machine cannot cause a false anomaly. An invocation is recorded before its call and a completion after it, so
 * delays only widen an operation's interval. An error or a timeout is recorded as `info`, which permits either outcome,
 * unless the user declares the error definite.
 */
import { isLikelyBug } from '@dsys/codec';
import { below, type Random } from '@dsys/codec/random';
import { messageOf, printable } from '../errors.js';
import type { Sample } from '../report/summary.js';
import { CorruptValue, timeOf } from '../workloads/results.js';
import type { Anomaly, RecordedEvent, WorkloadClient } from '../workloads/types.js';
import type { Run } from './run.js';
import { printProgress, sleep, withTimeout } from './waiting.js';

interface Completion {
  readonly type: Sample['outcome'];
  readonly value?: unknown;
  readonly error?: string;
}

export class Recorder {
  readonly history: RecordedEvent[] = [];
  readonly counts = { ok: 0, fail: 0, info: 0 };
  /** The completed calls, by the index of their invocation in `history`. */
  readonly samples: Map<number, Sample> = new Map();
  /** Before the initial read has succeeded, a corrupt value is more likely a mistake in the test. */
  hasReadInitialState = false;
  /** The invocations of the reads that returned a corrupt value. */
  private readonly corruptReads: number[] = [];
  private hasWarned = false;
  private readonly run: Run;
  private readonly isDefiniteFailure: (error: Error) => boolean;

  constructor(run: Run, isDefiniteFailure: (error: Error) => boolean) {
    this.run = run;
    this.isDefiniteFailure = isDefiniteFailure;
  }

  client(client: number, random: Random): WorkloadClient {
    return {
      below: (limit) => below(random, limit),
      sleep: (ms) => sleep(ms, this.run.signal),
      perform: async (operation, call) => {
        const index = this.history.length;
        const time = performance.now();
        this.history.push({ process: client, type: 'invoke', ...operation, time });

        const completion = await this.complete(index, (signal) => call({ client, signal }));
        const completedAt = performance.now();
        this.history.push({ process: client, ...operation, ...completion, time: completedAt });

        this.samples.set(index, {
          time,
          latencyMs: completedAt - time,
          outcome: completion.type,
          error: completion.error,
        });

        this.counts[completion.type]++;
        return completion.type === 'ok';
      },
    };
  }

  status(): string {
    const { ok, fail, info } = this.counts;
    return `${ok} operations succeeded, ${fail} failed, and ${info} have an unknown outcome`;
  }

  /** Returns the anomalies that a checker cannot see, because a corrupt value is recorded as an error. */
  anomalies(): Anomaly[] {
    const { history, samples, corruptReads: invocations } = this;
    if (invocations.length === 0) return [];
    const title = 'a read returned a value that no client wrote; if that is an error response, make the read throw';
    const explanation = invocations.map(
      (index) => `Client ${history[index]!.process} at ${timeOf(history, index)}: ${samples.get(index)!.error}`,
    );
    return [{ name: 'corrupt-value', title, explanation, invocations }];
  }

  private async complete(index: number, call: (signal: AbortSignal) => Promise<Completion>): Promise<Completion> {
    let callSignal: AbortSignal | undefined;

    const start = (signal: AbortSignal): Promise<Completion> => {
      callSignal = signal;
      return call(signal);
    };

    try {
      return await withTimeout(start, this.run.timeoutMs, this.run.signal);
    } catch (error) {
      this.run.signal.throwIfAborted();
      const isCorrupt = error instanceof CorruptValue;
      if (!isCorrupt && isLikelyBug(error) && !this.hasWarned) {
        this.hasWarned = true;
        const remedy = "To fail the test, assert that the result's history has no such error.";
        printProgress(printable(`a failed assertion or a typo fails only its call. ${remedy}\n${error.stack}`));
      }

      if (isCorrupt && this.hasReadInitialState) this.corruptReads.push(index);
      const isDefinite = !isCorrupt && !callSignal?.aborted && this.isDefiniteFailure(Object(error));
      return { type: isDefinite ? 'fail' : 'info', error: messageOf(error) };
    }
  }
}
