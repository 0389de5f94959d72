/** A client's connection to a store, with every failure that the backend interface allows. */
import { between, chance } from '@dsys/core';
import * as shared from '@dsys/core/service/internal';
import type { ServiceEnv } from '@dsys/sim';
import type { CallOptions, KvBackend } from '../../src/backend.ts';
import { Compacted, KvError } from '../../src/errors.ts';
import { isReadOnly } from '../../src/store/validation.ts';
import { borrow } from '../../test/backends.ts';

const TIMEOUT_MS = 500;
const FAULT_CHANCE = 0.03;
const OUTAGE_CHANCE = 0.01;

export function faultyLink({ clock, random }: ServiceEnv, store: KvBackend, isFaulty: () => boolean): KvBackend {
  const strikes = (probability = FAULT_CHANCE): boolean => isFaulty() && chance(random, probability);
  let downUntilMs = 0;

  /** Messages overtake each other, and an outage holds them for up to two TTLs. */
  function transit(): Promise<void> {
    if (strikes(OUTAGE_CHANCE)) downUntilMs = clock.now() + between(random, 200, 2_000);
    return clock.sleep(Math.max(0, downUntilMs - clock.now()) + between(random, 1, 40));
  }

  /** A request can still be applied after its caller has given up. */
  function call<T>(
    isWrite: boolean,
    send: () => Promise<T>,
    { timeoutMs = TIMEOUT_MS, signal }: CallOptions = {},
  ): Promise<T> {
    if (signal?.aborted) return Promise.reject(shared.interrupted('aborted'));
    return new Promise((resolve, reject) => {
      const isLost = strikes();
      const mayBeApplied = isWrite && (!isLost || chance(random, 0.5));
      const cancelTimeout = clock.wakeAfter(timeoutMs, () => reject(shared.interrupted('timeout', mayBeApplied)));
      const unsubscribe = signal && shared.onAbort(signal, () => reject(shared.interrupted('aborted', mayBeApplied)));
      if (!isLost)
        void transit().then(send).finally(transit).then(resolve, reject).finally(cancelTimeout).finally(unsubscribe);
    });
  }

  return borrow(store, {
    // Some clients send a contender's key together with its grant, as an embedded member does.
    ...(chance(random, 0.5) && { newLeaseId: () => store.newLeaseId!() }),
    async execute(request, options) {
      // Only the invariants make stale reads outside a transaction.
      if (options?.stale && request.type === 'range') return store.execute(request, options);
      const isWrite = !isReadOnly(request);
      const response = await call(isWrite, () => store.execute(request), options);
      if (isWrite && strikes()) throw new KvError('quota-exceeded', 'The write was applied, as etcd may do.');
      if (strikes()) throw shared.interrupted('timeout', isWrite);
      return response;
    },
    grantLease: (ttlSeconds, id, options) => call(true, () => store.grantLease(ttlSeconds, id), options),
    renewLease: (id, options) => call(false, () => store.renewLease(id), options),
    revokeLease: (id, options) => call(true, () => store.revokeLease(id), options),
    async watch(request, options) {
      const stream = await call(false, () => store.watch(request), options);
      return {
        createdAt: stream.createdAt,
        progress: 0,
        async next() {
          const batch = await stream.next();
          if (batch === null) return null;
          await transit();
          if (strikes()) throw new Compacted(0);
          return batch;
        },
        close: () => stream.close(),
      };
    },
  });
}
