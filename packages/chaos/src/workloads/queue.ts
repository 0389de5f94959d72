import { resolveOptions } from '@dsys/codec';
import { requireFunctions, requireNumbers, requireOneOf } from '../validation.ts';
import { checkExactlyOnce, observeWith } from './exactly-once.ts';
import { bodyOf, countOk, performWrite, toInteger } from './results.ts';
import type { CallContext, Workload } from './types.ts';

/**
 * Options of {@link queueWorkload}.
 *
 * @category Workloads
 */
export interface QueueOptions {
  /** Submits a job, and throws unless the queue has accepted it. */
  readonly enqueue: (job: number, context: CallContext) => unknown;
  /** Returns the number of jobs that are waiting, running or due for a retry. The final reads wait until it is 0. */
  readonly pending: () => unknown;
  /** Returns the effects of the workers, as an array that has a job's number once for each time that it took effect. */
  readonly read: (context: CallContext) => unknown;
  /**
   * Whether a job may take effect more than once, which checks only at-least-once delivery.
   *
   * @defaultValue `false`
   */
  readonly allowDuplicates?: boolean;
  /**
   * Timeout for the queue to drain, in milliseconds. It must exceed the time until a dead worker's job is redelivered.
   *
   * @defaultValue 120,000
   */
  readonly drainTimeoutMs?: number;
}

/**
 * Enqueues numbered jobs, waits until your workers have drained the queue, and checks that each accepted job took effect
 * exactly once. It finds lost jobs (`lost-write`), and handlers that are not idempotent (`duplicate-job`).
 *
 * @example
 * ```ts
 * import { queueWorkload } from '@dsys/chaos';
 *
 * declare const url: string;
 * const workload = queueWorkload({
 *   enqueue: (job, { signal }) => fetch(`${url}/jobs/${job}`, { method: 'POST', signal }),
 *   pending: () => fetch(`${url}/jobs/count`),
 *   read: ({ signal }) => fetch(`${url}/invoices`, { signal }),
 * });
 * ```
 * @category Workloads
 */
export function queueWorkload(options: QueueOptions): Workload {
  const names = { enqueue: true, pending: true, read: true, allowDuplicates: true, drainTimeoutMs: true } as const;
  resolveOptions('queueWorkload', options, names);
  const { enqueue, pending, read, allowDuplicates = false, drainTimeoutMs = 120_000 } = options;
  requireFunctions({ enqueue, pending, read });
  requireOneOf({ allowDuplicates }, [true, false]);
  requireNumbers({ drainTimeoutMs }, 1);

  let lastJob = 0;

  async function requireDrained(): Promise<true> {
    const count = toInteger(await bodyOf(await pending()), 'the result of pending');
    if (count > 0) throw new Error(`${count} jobs are pending`);
    return true;
  }

  return {
    name: 'queue',
    kinds: ['enqueue'],
    step(client) {
      const value = ++lastJob;
      return performWrite(client, { f: 'enqueue', value }, (context) => enqueue(value, context));
    },
    settle: ({ until }) => until('the queue to drain', requireDrained, drainTimeoutMs),
    observe: observeWith(read),
    check(history) {
      const { anomalies, missingWrites } = checkExactlyOnce(history, { noun: 'job', verb: 'enqueued' });
      return {
        anomalies: anomalies.filter(({ name }) => !(allowDuplicates && name === 'duplicate-job')),
        missingWrites,
        successes: { enqueues: countOk(history, 'enqueue') },
      };
    },
  };
}
