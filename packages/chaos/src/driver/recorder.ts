/**
 * Makes the calls of a workload and records their history.
 *
 * A slow machine cannot cause a false anomaly. An invocation is recorded before its call and a completion after it, so
 * delays only widen an operation's interval. An error or a timeout is recorded as `info`, which permits either outcome,
 * unless the user declares the error definite. A failed assertion or a programming error in a call is also an anomaly.
 */
import { isFailedAssertion, isProgrammingError } from '@dsys/codec';
import { below, type Random } from '@dsys/codec/random';
import { messageOf, messageWithPlace } from '../errors.ts';
import type { Sample } from '../report/summary.ts';
import { CorruptValue, timeOf } from '../workloads/results.ts';
import type { Anomaly, RecordedEvent, WorkloadClient } from '../workloads/types.ts';
import type { Run } from './run.ts';
import { sleep, withTimeout } from './waiting.ts';

interface Completion {
  readonly type: Sample['outcome'];
  readonly value?: unknown;
  readonly error?: string;
}

const CORRUPT_VALUE = 'a read returned a value that no client wrote; if that is an error response, make the read throw';
const FAILED_ASSERTION = 'an assertion failed in a call; if a fault may cause that, throw an ordinary Error instead';
const PROGRAMMING_ERROR =
  'a call has a bug, or got a malformed reply; if a fault may cause that reply, check for it and throw an ordinary Error';

export class Recorder {
  readonly history: RecordedEvent[] = [];
  readonly counts = { ok: 0, fail: 0, info: 0 };
  /** The completed calls, by the index of their invocation in `history`. */
  readonly samples: Map<number, Sample> = new Map();
  /** Before the initial read has succeeded, a corrupt value is more likely a mistake in the test. */
  hasReadInitialState = false;
  /** The errors of the reads that returned a corrupt value, by the index of their invocation. */
  private readonly corruptReads = new Map<number, string>();
  /** The failed assertions, by the index of their call's invocation. */
  private readonly failedAssertions = new Map<number, string>();
  /** The programming errors, by the index of their call's invocation. */
  private readonly programmingErrors = new Map<number, string>();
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

  /** Returns the anomalies that a checker cannot see, because the history records them as errors. */
  anomalies(): Anomaly[] {
    return [
      ...this.anomalyOf('corrupt-value', CORRUPT_VALUE, this.corruptReads),
      ...this.anomalyOf('failed-assertion', FAILED_ASSERTION, this.failedAssertions),
      ...this.anomalyOf('programming-error', PROGRAMMING_ERROR, this.programmingErrors),
    ];
  }

  private anomalyOf(name: string, title: string, errors: ReadonlyMap<number, string>): Anomaly[] {
    if (errors.size === 0) return [];

    const { history } = this;
    const explanation = [...errors].map(
      ([index, error]) => `Client ${history[index]!.process} at ${timeOf(history, index)}: ${error}`,
    );
    return [{ name, title, explanation, invocations: [...errors.keys()] }];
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
      if (isCorrupt && this.hasReadInitialState) this.corruptReads.set(index, messageOf(error));
      if (isFailedAssertion(error)) this.failedAssertions.set(index, messageWithPlace(error));
      if (isProgrammingError(error)) this.programmingErrors.set(index, messageWithPlace(error));

      const isDefinite = !isCorrupt && !callSignal?.aborted && this.isDefiniteFailure(Object(error));
      return { type: isDefinite ? 'fail' : 'info', error: messageOf(error) };
    }
  }
}
