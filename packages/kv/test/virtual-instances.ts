/** Instances of an application that share one member on virtual time. Each has its own log, metrics and faults. */
import { ManualClock } from '@dsys/core/driver';
import { NotApplied, OutcomeUnknown } from '@dsys/core/service';
import { MetricSet } from '@dsys/core/service/internal';
import { onTestFinished } from 'vitest';
import { textOf } from '../src/api/bytes.ts';
import { Kv } from '../src/api/index.ts';
import type { KvBackend } from '../src/backend.ts';
import { KvError } from '../src/errors.ts';
import type { KvRequest, KvResponse } from '../src/model.ts';
import { testKvCluster } from '../src/testing/index.ts';
import { borrow } from './backends.ts';
import { skewedClock, virtualTime } from './virtual-cluster.ts';

/** Handles a request in place of the backend. `send` applies it. */
type Fault = (send: () => Promise<KvResponse>) => Promise<KvResponse>;

export const UNKNOWN = new OutcomeUnknown('timeout', 'No response');
export const FULL = new KvError('quota-exceeded', 'The store is full.');
export const UNREACHABLE = new NotApplied('timeout', 'No majority.');

export const failBefore = (error: unknown) => (): Promise<never> => Promise.reject(error);
export const failAfter =
  (error: unknown): Fault =>
  (send) =>
    send().then(failBefore(error));

/** Selects the requests that put a key whose name or value contains a text. */
export const puts =
  (text: string) =>
  (request: KvRequest): boolean =>
    request.type === 'txn'
      ? request.success.some(puts(text))
      : request.type === 'put' && `${textOf(request.key)}=${textOf(request.value)}`.includes(text);

/** The wall time of all instances starts at 0. */
export async function virtualInstances(options: { readonly maxRequestBytes?: number } = {}) {
  const clock = new ManualClock();
  const time = virtualTime(clock);
  const cluster = await time.finish(testKvCluster({ clock, members: ['n1'], ...options }));
  const store = cluster.member('n1');
  onTestFinished(() => time.finish(store.close({ drainTimeoutMs: 0 }).then(cluster.close)));
  let wallOffsetMs = -clock.now();
  const wallNow = () => clock.now() + wallOffsetMs;

  function instance(name = 'a', changes: Partial<KvBackend> = {}, skewMs = 0) {
    const logs: Record<string, unknown>[] = [];
    const requests: KvRequest[] = [];
    const faults: { selects(request: KvRequest): boolean; fault: Fault }[] = [];
    const metrics = new MetricSet();
    let isCutOff = false;
    const reach = () => {
      if (isCutOff) throw UNREACHABLE;
      return store.backend;
    };
    const backend = borrow(store.backend, {
      async execute(request, options) {
        requests.push(request);
        const send = () => reach().execute(request, options);
        return faults[0]?.selects(request) ? (faults.shift()!.fault(send) as never) : send();
      },
      renewLease: async (...args) => reach().renewLease(...args),
      revokeLease: async (...args) => reach().revokeLease(...args),
      ...changes,
    });
    const kv = new Kv(
      backend,
      { ...skewedClock(clock, 1), wallNow: () => wallNow() + skewMs },
      {
        instance: name,
        log: (level, message, fields) => void logs.push({ level, message, ...fields }),
        hasOwnLog: true,
        metrics,
        timeoutMs: 10_000,
      },
    );
    onTestFinished(() => time.finish(kv.close({ drainTimeoutMs: 0 })));
    return {
      kv,
      requests,
      logged: (level: string) => logs.filter((line) => line.level === level),
      metricsText: () => metrics.text(),
      /** Applies a fault to the next selected request, after all earlier faults. */
      inject: (selects: (request: KvRequest) => boolean, fault: Fault) => void faults.push({ selects, fault }),
      cutOff: () => void (isCutOff = true),
      crash() {
        isCutOff = true;
        return time.finish(kv.close({ drainTimeoutMs: 0 }));
      },
    };
  }

  return {
    ...time,
    clock,
    store,
    instance,
    wallNow,
    setWall: (date: string | number) => void (wallOffsetMs = new Date(date).getTime() - clock.now()),
    sleep: (ms: number) => new Promise<void>((resolve) => clock.wakeAfter(ms, resolve)),
  };
}
