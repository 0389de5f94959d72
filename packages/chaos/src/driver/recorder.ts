/**
 * Makes the calls of a workload and records their history.
 *
 * A slow machine cannot cause a false anomaly. An invocation is recorded before its call and a completion after it, so
 * delays only widen an operation's interval. An error or a timeout is recorded as `info`, which permits either outcome,
 * unless the user declares the error definite.
 */
import { below, type Random } from '@dsys/codec/random';
import { messageOf } from '../errors.js';
import type { Sample } from '../report/summary.js';
import type { RecordedEvent, WorkloadClient } from '../workloads/types.js';
import type { Run } from './run.js';
import { sleep, withTimeout } from './waiting.js';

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
        const completion = await this.complete((signal) => call({ client, signal }));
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

  private async complete(call: (signal: AbortSignal) => Promise<Completion>): Promise<Completion> {
    let callSignal: AbortSignal | undefined;
    const start = (signal: AbortSignal): Promise<Completion> => {
      callSignal = signal;
      return call(signal);
    };
    try {
      return await withTimeout(start, this.run.timeoutMs, this.run.signal);
    } catch (error) {
      this.run.signal.throwIfAborted();
      const isDefinite = !callSignal?.aborted && this.isDefiniteFailure(Object(error));
      return { type: isDefinite ? 'fail' : 'info', error: messageOf(error) };
    }
  }
}
