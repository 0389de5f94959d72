import { linearizable, type Operation, register, type Witness } from '@dsys/check';
import { resolveOptions } from '@dsys/codec';
import { requireFunctions, requireIntegers } from '../validation.ts';
import { bodyOf, countOk, performWrite, timeOf, toInteger } from './results.ts';
import type { Anomaly, CallContext, RecordedEvent, Workload, WorkloadClient } from './types.ts';

/** `k0` gets one in this many of its writes, so that a loss is read before the next write hides it. */
const COLD_KEY_RATIO = 50;

/**
 * Options of {@link registerWorkload}.
 *
 * @category Workloads
 */
export interface RegisterOptions {
  /** Returns a key's value as a number, text or a JSON `Response`, or `null` or `undefined` if it has none. */
  readonly read: (key: string, context: CallContext) => unknown;
  /** Stores a value, and throws unless the write is acknowledged. */
  readonly write: (key: string, value: number, context: CallContext) => unknown;
  /**
   * Number of keys, which are named `k0`, `k1` and so on. If there are several, `k0` is rarely overwritten.
   *
   * @defaultValue 3
   */
  readonly keys?: number;
}

/**
 * Reads and writes unique values, and checks that each key is linearizable. It finds stale reads and split brain.
 *
 * @example
 * ```ts
 * import { registerWorkload } from '@dsys/chaos';
 *
 * const store = new Map<string, number>();
 * const workload = registerWorkload({ read: (key) => store.get(key), write: (key, value) => store.set(key, value) });
 * ```
 * @category Workloads
 */
export function registerWorkload(options: RegisterOptions): Workload {
  const names = { read: true, write: true, keys: true } as const;
  const { read, write, keys = 3 } = resolveOptions('registerWorkload', options, names);
  requireFunctions({ read, write });
  requireIntegers({ keys }, 1);

  let lastValue = 0;
  let isFirstKeyWritten = false;

  const readKey = (client: WorkloadClient, key: string): Promise<boolean> =>
    client.perform({ f: 'read', key }, async (context) => {
      const value = (await bodyOf(await read(key, context))) ?? null;
      return { type: 'ok', value: value === null ? null : toInteger(value) };
    });

  return {
    name: 'register',
    kinds: ['read', 'write'],
    overwrites: true,
    async step(client) {
      let key = `k${client.below(keys)}`;
      if (client.below(2) === 0) return readKey(client, key);
      if (key === 'k0' && keys > 1 && isFirstKeyWritten && client.below(COLD_KEY_RATIO) > 0) {
        key = `k${1 + client.below(keys - 1)}`;
      }
      const value = ++lastValue;
      const isOk = await performWrite(client, { f: 'write', key, value }, (context) => write(key, value, context));
      isFirstKeyWritten ||= isOk && key === 'k0';
      return isOk;
    },
    async observe(client) {
      for (let i = 0; i < keys; i++) if (!(await readKey(client, `k${i}`))) return false;
      return true;
    },
    check(history) {
      const result = linearizable(history, register);
      return {
        anomalies: result.verdict === 'illegal' ? [explain(result.witness, history)] : [],
        successes: { reads: countOk(history, 'read'), writes: countOk(history, 'write') },
        isUndecided: result.verdict === 'unknown',
      };
    },
  };
}

function explain({ key, operations }: Witness, history: readonly RecordedEvent[]): Anomaly {
  const describe = ({ process, f, input, output, start, end }: Operation): string => {
    const action = f === 'read' ? `read ${output === null ? 'no value' : (output ?? 'the key')}` : `wrote ${input}`;
    const from = timeOf(history, start);
    const when = Number.isFinite(end) ? `between ${from} and ${timeOf(history, end)}` : `no earlier than ${from}`;
    return `Client ${process} ${action} ${when}.`;
  };

  return {
    name: 'not-linearizable',
    title: `no order of these operations on ${key} explains their results`,
    explanation: operations.map(describe),
    invocations: operations.map(({ start }) => start),
  };
}
