import { resolveOptions } from '@dsys/codec';
import { requireFunctions, requireNumbers } from '../validation.ts';
import { countOk, performWrite, requireSuccess, timeOf } from './results.ts';
import type { CallContext, Findings, RecordedEvent, Workload, WorkloadClient } from './types.ts';

/**
 * Options of {@link lockWorkload}.
 *
 * @category Workloads
 */
export interface LockOptions<Handle> {
  /** Tries to take the lock. It returns a handle for `release`, or a falsy value if the lock is taken. */
  readonly acquire: (context: CallContext) => Promise<Handle | false | null | undefined>;
  /** Releases the lock. It is called once per handle, also if `acquire` returned after its timeout. */
  readonly release: (handle: Handle, context: CallContext) => unknown;
  /**
   * Callback that runs while a client holds the lock.
   *
   * @defaultValue waits for 20 ms, and if a fault begins meanwhile, until the other clients have tried to take the lock
   * after it. That wait ends after `ttlMs`, or half of the run's `waitTimeoutMs`.
   */
  readonly hold?: () => unknown;
  /**
   * Time after the call to `acquire` at which the lock may expire, in milliseconds. A second holder is legal after that.
   *
   * @defaultValue `Infinity`
   */
  readonly ttlMs?: number;
}

/**
 * A client's late releases, of locks that were granted after a timeout. If a server knows an owner by its client, a late
 * release also ends that client's next hold. It therefore waits for a current hold, and voids an overlapping `acquire`.
 */
interface Owner {
  lateStarted: number;
  lateFinished: number;
  holding?: Promise<void>;
}

/**
 * Makes clients compete for one lock, and checks mutual exclusion. A client holds the lock from the return of `acquire`
 * until it calls `release`.
 *
 * @example
 * ```ts
 * import { lockWorkload } from '@dsys/chaos';
 *
 * const taken = new Set<string>();
 * const workload = lockWorkload({
 *   acquire: async () => !taken.has('job') && taken.add('job'),
 *   release: () => taken.delete('job'),
 * });
 * ```
 * @category Workloads
 */
export function lockWorkload<Handle>(options: LockOptions<Handle>): Workload {
  resolveOptions('lockWorkload', options, { acquire: true, release: true, hold: true, ttlMs: true });
  const { acquire, release, hold, ttlMs = Number.POSITIVE_INFINITY } = options;
  requireFunctions({ acquire, release });
  if (hold !== undefined) requireFunctions({ hold });
  requireNumbers({ ttlMs }, 1, Number.POSITIVE_INFINITY);

  const owners = new WeakMap<WorkloadClient, Owner>();

  async function withLock(client: WorkloadClient, work: () => unknown): Promise<boolean> {
    const owner = owners.getOrInsert(client, { lateStarted: 0, lateFinished: 0 });
    const { lateFinished } = owner;
    let handle: Handle | undefined;
    const isAcquired = await client.perform({ f: 'acquire' }, async (context) => {
      const result = await acquire(context);
      if (!result) return { type: 'fail' };

      await requireSuccess(result);
      handle = result;
      if (!context.signal.aborted && owner.lateStarted === lateFinished) return { type: 'ok' };

      owner.lateStarted++;
      try {
        await owner.holding;
        await release(result, { ...context, signal: new AbortController().signal });
      } finally {
        owner.lateFinished++;
      }

      throw new Error('the lock was released again, because an earlier acquire had timed out');
    });
    if (!isAcquired) return false;

    const holdAndRelease = async (): Promise<void> => {
      await work();
      await performWrite(client, { f: 'release' }, (context) => release(handle!, context));
    };

    owner.holding = holdAndRelease();
    await owner.holding;
    return true;
  }

  return {
    name: 'lock',
    kinds: ['acquire', 'release'],
    step: (client) => withLock(client, hold ?? (() => client.hold?.(ttlMs))),
    observe: (client) => withLock(client, () => undefined),
    check: (history) => checkLock(history, ttlMs),
  };
}

function checkLock(history: readonly RecordedEvent[], ttlMs: number): Findings {
  const successes = { acquisitions: countOk(history, 'acquire') };
  const invocations = new Map<unknown, number>();
  let holder: { process: unknown; start: number; end: number; expiresAt: number } | undefined;
  for (const [index, { process, type, f, time }] of history.entries()) {
    if (type === 'invoke') invocations.set(process, index);
    if (f === 'release' && process === holder?.process) holder = undefined;
    if (f !== 'acquire' || type !== 'ok') continue;

    const start = invocations.get(process)!;
    const expiresAt = history[start]!.time + ttlMs;
    if (time >= expiresAt) continue; // The lock may have expired before the response arrived.

    if (holder !== undefined && time < holder.expiresAt) {
      const explanation = [
        `Client ${holder.process} acquired the lock at ${timeOf(history, holder.end)}.`,
        `Client ${process} acquired it at ${timeOf(history, index)}, before client ${holder.process} released it.`,
      ];
      if (ttlMs === Number.POSITIVE_INFINITY) explanation.push('If the lock is meant to expire, set ttlMs.');
      const title = 'two clients held the lock at the same time';
      return {
        anomalies: [{ name: 'two-holders', title, explanation, invocations: [holder.start, start] }],
        successes,
      };
    }

    holder = { process, start, end: index, expiresAt };
  }
  return { anomalies: [], successes };
}
