import {
  checkTransactions,
  ISOLATION_LEVELS,
  type IsolationLevel,
  type ListOperation,
  operationsOf,
  type Transaction,
} from '@dsys/check';
import { resolveOptions, wrongType } from '@dsys/codec';
import { requireFunctions, requireIntegers, requireOneOf } from '../validation.ts';
import { timeOf, toIntegers } from './results.ts';
import type { Anomaly, CallContext, Findings, RecordedEvent, Workload, WorkloadClient } from './types.ts';

/** A key is replaced by a new one after this many appends, so that reads stay short. */
const MAX_APPENDS_PER_KEY = 32;

/**
 * One step of a transaction: append an element to the list at a key, or read that list.
 *
 * @category Workloads
 */
export type ListStep =
  | { readonly f: 'append'; readonly key: number; readonly element: number }
  | { readonly f: 'read'; readonly key: number };

/**
 * Options of {@link listAppendWorkload}.
 *
 * @category Workloads
 */
export interface ListAppendOptions {
  /**
   * Runs the steps in one transaction, and throws unless it commits. It returns one result per step. The result of a
   * read is the list, or `null` or `undefined` if there is none. The result of an append is ignored.
   */
  readonly transact: (steps: readonly ListStep[], context: CallContext) => Promise<readonly unknown[]>;
  /**
   * Isolation level to check. A lost write is an anomaly at every level.
   *
   * @defaultValue `'serializable'`
   */
  readonly level?: IsolationLevel;
  /**
   * Number of keys in use at a time. Fewer keys cause more conflicts.
   *
   * @defaultValue 4
   */
  readonly keys?: number;
  /**
   * Maximum number of steps per transaction. Use 1 for a system without transactions.
   *
   * @defaultValue 4
   */
  readonly maxSteps?: number;
}

/**
 * Runs transactions that read lists and append unique elements, and checks their isolation with `checkTransactions`
 * from `@dsys/check`. It finds lost updates, write skew, dirty reads and lost writes.
 *
 * @example
 * ```ts
 * import { listAppendWorkload } from '@dsys/chaos';
 *
 * const lists = new Map<number, number[]>();
 * const workload = listAppendWorkload({
 *   transact: async (steps) =>
 *     steps.map((step) => {
 *       const list = lists.get(step.key) ?? [];
 *       return step.f === 'read' ? list : lists.set(step.key, [...list, step.element]);
 *     }),
 * });
 * ```
 * @category Workloads
 */
export function listAppendWorkload(options: ListAppendOptions): Workload {
  const names = { transact: true, level: true, keys: true, maxSteps: true } as const;
  resolveOptions('listAppendWorkload', options, names);
  const { transact, level = 'serializable', keys = 4, maxSteps = 4 } = options;
  requireFunctions({ transact });
  requireOneOf({ level }, ISOLATION_LEVELS);
  requireIntegers({ keys, maxSteps }, 1, 10_000);

  const active = Array.from({ length: keys }, (_, key) => ({ key, appends: 0 }));
  let keyCount = keys;

  function nextStep(client: WorkloadClient): ListStep {
    const slot = client.below(keys);
    if (active[slot]!.appends === MAX_APPENDS_PER_KEY) {
      active[slot] = { key: keyCount, appends: 0 };
      keyCount++;
    }
    const list = active[slot]!;
    if (client.below(2) === 0) return { f: 'read', key: list.key };
    list.appends++;
    return { f: 'append', key: list.key, element: list.appends };
  }

  const run = (client: WorkloadClient, steps: readonly ListStep[]): Promise<boolean> =>
    client.perform({ f: 'txn', value: toOperations(steps) }, async (context) => {
      const results = await transact(steps, context);
      if (!Array.isArray(results) || results.length !== steps.length) {
        throw wrongType('the result of transact', 'an array with one entry per step', results);
      }
      return { type: 'ok', value: toOperations(steps, results) };
    });

  return {
    name: `list-append (${level})`,
    kinds: ['append', 'read'],
    kindOf: (event) => (hasAppend(event) ? 'append' : 'read'),
    step(client) {
      const steps = Array.from({ length: 1 + client.below(maxSteps) }, () => nextStep(client));
      return run(client, steps);
    },
    async observe(client) {
      for (let key = 0; key < keyCount; key++) if (!(await run(client, [{ f: 'read', key }]))) return false;
      return true;
    },
    check: (history) => checkLists(history, level),
  };
}

const hasAppend = ({ value }: RecordedEvent): boolean => (value as ListOperation[]).some(([f]) => f === 'append');

/** Converts steps, and their results if there are any, to Jepsen's notation. */
function toOperations(steps: readonly ListStep[], results?: readonly unknown[]): ListOperation[] {
  return steps.map((step, i) => {
    if (step.f === 'append') return ['append', step.key, step.element];
    return ['r', step.key, results === undefined ? null : toIntegers(results[i])];
  });
}

function checkLists(history: readonly RecordedEvent[], level: IsolationLevel): Findings {
  const { verdict, anomalies } = checkTransactions(history, { level });
  const committed = history.flatMap(({ type, value }) => (type === 'ok' ? (value as ListOperation[]) : []));
  const appends = committed.filter(([f]) => f === 'append').length;
  const found: Anomaly[] = anomalies.map(({ name, title, transactions, explanation }) => ({
    name,
    title,
    explanation: [...transactions.map(describe), ...explanation],
    invocations: transactions.map(({ start }) => start),
  }));

  const losses = checkFinalReads(history);
  if (!found.some(({ name }) => name === 'lost-write')) found.unshift(...losses);
  return {
    anomalies: found,
    missingWrites: losses[0]?.invocations.length ?? 0,
    successes: { appends, reads: committed.length - appends },
    isUndecided: verdict === 'unknown' && committed.length > 0,
  };
}

/**
 * If a list loses its end and is not extended again, serializability explains that as a stale read. The final reads
 * follow the recovery and all appends, so they must be complete at every level. The checker's `warnings` are not
 * used, because they would blame an earlier, legally stale read if the final reads failed.
 */
function checkFinalReads(history: readonly RecordedEvent[]): Anomaly[] {
  const lastAppend = history.findLastIndex(hasAppend);
  const steps = operationsOf(history).flatMap(({ process, output = [], start, end }) =>
    (output as ListOperation[]).map((step) => ({ process, step, start, end })),
  );

  /** The last list that each client read, by key. */
  const finalLists = new Map<unknown, Map<unknown, ReadonlySet<unknown>>>();
  for (const { process, step, start } of steps) {
    if (step[0] === 'r' && start > lastAppend) {
      finalLists.getOrInsert(step[1], new Map()).set(process, new Set(step[2]));
    }
  }

  const lost = steps.filter(
    ({ step: [f, key, element] }) =>
      f === 'append' && [...(finalLists.get(key)?.values() ?? [])].some((list) => !list.has(element)),
  );
  if (lost.length === 0) return [];

  const title = `the final reads lack ${lost.length} of the acknowledged appends`;
  const explanation = lost.map(
    ({ step: [, key, element], end }) => `${element} was appended to key ${key} at ${timeOf(history, end)}.`,
  );
  return [{ name: 'lost-write', title, explanation, invocations: lost.map(({ start }) => start) }];
}

function describe({ id, process, operations }: Transaction): string {
  const steps = operations.map(([f, key, value]) => {
    if (f === 'append') return `append ${value} to key ${key}`;
    return value === null ? `read key ${key}` : `read key ${key} → [${value.join(', ')}]`;
  });
  return `T${id} of client ${process}: ${steps.join('; ')}`;
}
