import { type Operation, operationsOf } from '@dsys/check';
import { resolveOptions } from '@dsys/codec';
import { requireFunctions } from '../validation.ts';
import { checkExactlyOnce, observeWith } from './exactly-once.ts';
import { isResponse, requireSuccess } from './results.ts';
import type { Anomaly, CallContext, Findings, RecordedEvent, Workload, WorkloadClient } from './types.ts';

/** Maximum time that a client waits for another, so that both send a new key at the same moment. */
const RENDEZVOUS_MS = 50;

/**
 * Options of {@link idempotencyWorkload}.
 *
 * @category Workloads
 */
export interface IdempotencyOptions {
  /**
   * Sends a request with an idempotency key, and throws unless it is acknowledged. If it returns a `Response`, a string or
   * a number, all bodies or values for one key must be equal. If a body may differ, return only the part that must not.
   */
  readonly send: (key: number, context: CallContext) => unknown;
  /** Returns the effects, as an array that has a key once for each time that its request took effect. */
  readonly read: (context: CallContext) => unknown;
}

/**
 * Sends idempotency keys repeatedly: from two clients at once, after an error, and long after a success. It checks that
 * each acknowledged request took effect exactly once, and finds `duplicate-request`, `lost-write` and
 * `inconsistent-response`.
 *
 * @example
 * ```ts
 * import { idempotencyWorkload } from '@dsys/chaos';
 *
 * declare const url: string;
 * const workload = idempotencyWorkload({
 *   send: (key, { signal }) => fetch(url, { method: 'POST', headers: { 'Idempotency-Key': `${key}` }, signal }),
 *   read: ({ signal }) => fetch(url, { signal }),
 * });
 * ```
 * @category Workloads
 */
export function idempotencyWorkload(options: IdempotencyOptions): Workload {
  const { send, read } = resolveOptions('idempotencyWorkload', options, { send: true, read: true });
  requireFunctions({ send, read });
  const failedKeys: number[] = [];
  let isServing = true;
  let lastKey = 0;
  let waiting: { readonly key: number; readonly wake: () => void } | undefined;

  async function nextKey(client: WorkloadClient): Promise<number> {
    if (waiting !== undefined) {
      const { key, wake } = waiting;
      waiting = undefined;
      wake();
      return key;
    }

    const choice = client.below(3);
    if (choice === 0 && lastKey > 0) return 1 + client.below(lastKey);

    const key = ++lastKey;
    if (choice === 1) {
      await Promise.race([new Promise<void>((wake) => (waiting = { key, wake })), client.sleep(RENDEZVOUS_MS)]);
      waiting = undefined;
    }
    return key;
  }

  return {
    name: 'idempotency',
    kinds: ['send'],
    async step(client) {
      // Retries start after a success, and not at each step, because a server may refuse one key for a long time.
      const isRetry = failedKeys.length > 0 && client.below(2) === 0 && isServing;
      const value = isRetry ? failedKeys.shift()! : await nextKey(client);
      isServing = await client.perform({ f: 'send', value }, async (context) => {
        const reply = await send(value, context);
        const result = isResponse(reply) && !reply.bodyUsed ? await reply.text() : reply;
        await requireSuccess(reply);
        return { type: 'ok', value: typeof result === 'string' || typeof result === 'number' ? `${result}` : null };
      });
      if (!isServing) failedKeys.push(value);
    },
    observe: observeWith(read),
    check: checkRequests,
  };
}

function checkRequests(history: readonly RecordedEvent[]): Findings {
  const { anomalies, missingWrites } = checkExactlyOnce(history, { noun: 'request', verb: 'sent' });
  const sends = operationsOf(history).filter(({ f, end }) => f === 'send' && Number.isFinite(end));
  const requests = new Set(sends.map(({ input }) => input)).size;
  return {
    anomalies: [...anomalies, ...checkResponses(sends)],
    missingWrites,
    successes: { requests, 'repeated requests': sends.length - requests },
  };
}

function checkResponses(sends: readonly Operation[]): Anomaly[] {
  const firstByKey = new Map<unknown, Operation>();
  for (const send of sends.filter(({ output }) => output !== null)) {
    const first = firstByKey.get(send.input) ?? send;
    firstByKey.set(send.input, first);
    if (first.output === send.output) continue;
    const title = `two requests with the key ${send.input} had different results`;
    const explanation = [first, send].map(({ process, output }) => `Client ${process} got ${output}.`);
    return [{ name: 'inconsistent-response', title, explanation, invocations: [first.start, send.start] }];
  }
  return [];
}
