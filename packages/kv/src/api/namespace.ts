import { outOfRange } from '@dsys/codec';
import type { CallOptions, ReadOptions } from '../backend.ts';
import { CALL_NAMES, READ_NAMES } from '../backend-options.ts';
import type { BackgroundOptions } from '../recipes/background.ts';
import { discover, type Instance } from '../recipes/discovery.ts';
import { type Election, electionOf } from '../recipes/election.ts';
import {
  type InspectOptions,
  type JobInfo,
  type LockInfo,
  listJobs,
  listLocks,
  listServices,
  type ServiceInfo,
} from '../recipes/inspection.ts';
import { every } from '../recipes/jobs/schedule.ts';
import type { EveryOptions, Run, Schedule } from '../recipes/jobs/types.ts';
import { checkPrefix } from '../recipes/layout.ts';
import type { LiveView } from '../recipes/live-view.ts';
import { type Lock, type LockOptions, lock, tryLock, withLock } from '../recipes/lock.ts';
import { type Mirror, PrefixMirror } from '../recipes/mirror.ts';
import { type RegisterOptions, type Registration, register } from '../recipes/registration.ts';
import { type Semaphore, semaphoreOf } from '../recipes/semaphore.ts';
import { increment, update, updateJson, updateOptionsOf } from '../recipes/update.ts';
import { callOptionsOf, checkNames, flagOf, positiveOf } from './arguments.ts';
import { type Bytes, keyOf } from './bytes.ts';
import type { Context } from './context.ts';
import { Entry } from './entry.ts';
import { jsonOf } from './json.ts';
import { grantLease, type Lease, type LeaseOptions, TIMING_NAMES, timingOf } from './lease.ts';
import { prefixed } from './prefixed-backend.ts';
import { rejecting } from './rejecting.ts';
import {
  COUNT_NAMES,
  countRequest,
  deleteRequest,
  deleteResultOf,
  getRequest,
  listRequest,
  pageOf,
  putRequest,
  putResultOf,
  QUERY_NAMES,
} from './requests.ts';
import { DEFAULT_PAGE_SIZE, scanEntries } from './scan.ts';
import { compareAndSetRequest, transactionStep } from './transaction.ts';
import type { Transaction, TransactionResult } from './transaction-types.ts';
import type {
  AtRevision,
  DeleteResult,
  KeySelector,
  NamespaceOptions,
  Page,
  PageSize,
  PutResult,
  RangeQuery,
  UpdateOptions,
  WithLease,
  WithPrevious,
  WithTtl,
} from './types.ts';
import { OpenWatcher, type Watcher, type WatchOptions } from './watch.ts';
import { ttlOf, write } from './write.ts';

const NAMES = {
  get: { ...READ_NAMES, revision: true },
  list: { ...READ_NAMES, ...QUERY_NAMES },
  scan: { ...READ_NAMES, ...QUERY_NAMES, pageSize: true },
  count: { ...READ_NAMES, ...COUNT_NAMES },
  put: { ...CALL_NAMES, lease: true, ttlSeconds: true, previous: true },
  delete: { ...CALL_NAMES, previous: true },
  compareAndSet: { ...CALL_NAMES, lease: true, ttlSeconds: true },
  lease: { ...CALL_NAMES, ...TIMING_NAMES, keepAlive: true },
} as const;

/**
 * A combining mark belongs to the letter before it. The pattern is anchored at the start too, because Node.js 26.10
 * otherwise misses a final character that is a surrogate pair.
 */
const ENDS_IN_LETTER_OR_DIGIT = /^.*[\p{L}\p{M}\p{N}]$/su;

const hasSucceeded = ({ succeeded }: { readonly succeeded: boolean }): boolean => succeeded;
const textIn = (entry: Entry | null): string | undefined => entry?.text();
const jsonIn = <T>(entry: Entry | null): T | undefined => entry?.json<T>();

/**
 * The reads, writes and recipes of a store, on the keys with one prefix. A {@link Kv} is the namespace of all keys, so a
 * function that takes this type accepts both.
 *
 * @example
 * ```ts
 * import { type KvNamespace, openKv } from '@dsys/kv';
 *
 * const countVisit = (kv: KvNamespace) => kv.increment('visits');
 * const kv = await openKv();
 * await countVisit(kv.namespace('shop/'));
 * console.log(await kv.getText('shop/visits')); // → 1
 * await kv.close();
 * ```
 */
export class KvNamespace {
  readonly #context: Context;

  /** @internal */
  constructor(context: Context) {
    this.#context = context;
  }

  /**
   * The context for recipes that are not methods: `cron`, and the etcd server's locks and elections.
   *
   * @internal
   */
  get recipeContext(): Context {
    return this.#context;
  }

  /** Returns a key's value and revisions, or `null` if it does not exist. */
  get(key: Bytes, options?: AtRevision & ReadOptions): Promise<Entry | null> {
    return rejecting(() => {
      const call = callOptionsOf('get', options, NAMES.get);
      return this.#context.backend
        .execute(getRequest(key, options), call)
        .then(({ entries: [stored] }) =>
          stored === undefined ? null : new Entry(stored, typeof key === 'string' ? key : undefined),
        );
    });
  }

  /** Returns a key's value as a string, or `undefined` if it does not exist. */
  getText(key: Bytes, options?: AtRevision & ReadOptions): Promise<string | undefined> {
    return this.get(key, options).then(textIn);
  }

  /** Returns a key's value parsed as JSON, or `undefined` if it does not exist. The type `T` is not checked. */
  getJson<T = unknown>(key: Bytes, options?: AtRevision & ReadOptions): Promise<T | undefined> {
    return this.get(key, options).then(jsonIn<T>);
  }

  /**
   * Returns the selected keys in one request. For a large range, use {@link scan}, or page with `limit` and `after`.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const { entries, revision, more } = await kv.list({ prefix: 'users/', limit: 50 });
   * if (more) await kv.list({ prefix: 'users/', limit: 50, revision, after: entries.at(-1)?.keyBytes });
   * ```
   */
  async list(query: RangeQuery & ReadOptions): Promise<Page> {
    const request = listRequest(query);
    return pageOf(request, await this.#context.backend.execute(request, callOptionsOf('list', query, NAMES.list)));
  }

  /**
   * Iterates over the selected keys. It reads them in pages, all at one revision, and throws `Compacted` if that
   * revision is compacted meanwhile. `timeoutMs` applies to each page.
   *
   * On an etcd cluster, prefer ascending order or a large `pageSize`: unlike `@dsys/kv`, etcd reads the whole remaining
   * range for each descending page.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * for await (const entry of kv.scan({ prefix: 'users/' })) console.log(entry.key, entry.json());
   * ```
   */
  scan(query: RangeQuery & PageSize & ReadOptions): AsyncIterableIterator<Entry> {
    const request = listRequest(query);
    const call = callOptionsOf('scan', query, NAMES.scan);
    return scanEntries(
      this.#context.backend,
      request,
      positiveOf('pageSize', query.pageSize) ?? DEFAULT_PAGE_SIZE,
      call,
    );
  }

  /** Returns the number of selected keys. */
  async count(query: KeySelector & AtRevision & ReadOptions): Promise<number> {
    return (await this.#context.backend.execute(countRequest(query), callOptionsOf('count', query, NAMES.count))).count;
  }

  /** Writes a key. With `ttlSeconds`, the key expires. */
  put(key: Bytes, value: Bytes, options?: WithLease & WithTtl & WithPrevious & CallOptions): Promise<PutResult> {
    return rejecting(() => {
      const call = callOptionsOf('put', options, NAMES.put);
      const request = putRequest(key, value, options);
      return write(this.#context, request, call, ttlOf('put', options)).then(putResultOf);
    });
  }

  /**
   * Writes a key whose value is `JSON.stringify(value)`.
   *
   * @throws TypeError if JSON cannot represent a part of the value, such as a `Map`, a `Set`, `NaN`, or an instance
   * without `toJSON` that has only private fields or exposes one through a getter. The message has its path. Any other
   * private field is omitted, and so is a property that is `undefined` or a function. A `Date` becomes a string.
   */
  putJson(key: Bytes, value: unknown, options?: WithLease & WithTtl & WithPrevious & CallOptions): Promise<PutResult> {
    return rejecting(() => this.put(key, jsonOf(value), options));
  }

  /** Deletes a key, or atomically all keys of a selector such as `{ prefix: 'sessions/' }`. */
  delete(keys: Bytes | KeySelector, options?: WithPrevious & CallOptions): Promise<DeleteResult> {
    return rejecting(() => {
      const call = callOptionsOf('delete', options, NAMES.delete);
      return write(this.#context, deleteRequest(keys, options), call).then(deleteResultOf);
    });
  }

  /**
   * Writes a key only if it is in the expected state, and returns whether it was. To derive the new value from the old
   * one, use {@link update}.
   *
   * @param expected - The result of `get` if the key must not have been written since, a value that the key must have,
   * or `null` if it must not exist.
   * @param value - The new value, or `null` to delete the key.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * if (await kv.compareAndSet('orders/7', 'paid', 'shipped')) console.log('This call shipped the order.');
   * ```
   */
  compareAndSet(
    key: Bytes,
    expected: Entry | Bytes | null,
    value: Bytes | null,
    options?: WithLease & WithTtl & CallOptions,
  ): Promise<boolean> {
    return rejecting(() => {
      const call = callOptionsOf('compareAndSet', options, NAMES.compareAndSet);
      const request = compareAndSetRequest(key, expected, value, options);
      const ttlSeconds = ttlOf('compareAndSet', options);
      return write(this.#context, request, call, value === null ? undefined : ttlSeconds).then(hasSucceeded);
    });
  }

  /**
   * Changes a key's text atomically, and returns the new text. Without `ttlSeconds`, the key keeps its lease or TTL.
   * Concurrent calls in one process share a transaction, so watchers see only its last value.
   *
   * @param change - Returns the new text, or `null` to delete the key. It must be synchronous and free of side effects,
   * because it runs again after a conflict. If it throws, the call has no effect and rejects with that error.
   * @throws OutcomeUnknown if the change may have been applied. It is applied at most once.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * await kv.update('greeting', (text = 'hello') => text.toUpperCase());
   * ```
   */
  update<T extends string | null>(
    key: Bytes,
    change: (current: string | undefined) => T,
    options?: UpdateOptions,
  ): Promise<T> {
    return rejecting(() => update(this.#context, key, change, updateOptionsOf('update', options)));
  }

  /**
   * Like {@link update}, for a JSON value. A result of `null` is stored as JSON. The type `T` is not checked.
   *
   * @throws TypeError if {@link putJson} would refuse the result.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * await kv.updateJson<string[]>('admins', (names = []) => [...names, 'ada']);
   * ```
   */
  updateJson<T>(key: Bytes, change: (current: T | undefined) => T, options?: UpdateOptions): Promise<T> {
    return rejecting(() => updateJson(this.#context, key, change, updateOptionsOf('updateJson', options)));
  }

  /**
   * Adds an integer to a counter with {@link update}, and returns the sum. A counter is decimal text, and starts at 0.
   *
   * @throws TypeError or RangeError if the stored value or the sum is not a safe integer.
   * @throws OutcomeUnknown if the increment may have been applied. It counts at most once.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const orderNumber = await kv.increment('orders/last');
   * const attempts = await kv.increment('logins/ada', 1, { ttlSeconds: 60, keepTtl: true }); // Resets after a minute.
   * ```
   */
  increment(key: Bytes, by = 1, options?: UpdateOptions): Promise<number> {
    return rejecting(() => increment(this.#context, key, by, updateOptionsOf('increment', options)));
  }

  /**
   * Reads and updates several keys atomically, in a transaction. It runs `do` if all conditions hold, and `else`
   * otherwise. An operation may itself be a transaction. A branch may write each key only once.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const outcome = await kv.txn({
   *   if: [{ key: 'names/ada', exists: false }],
   *   do: [{ put: 'names/ada', value: '42' }, { put: 'users/42', value: 'ada' }],
   *   else: [{ get: 'names/ada' }],
   * });
   * if (!outcome.succeeded) console.log('The name belongs to user', outcome.results[0]?.text());
   * ```
   */
  txn<const T extends Transaction>(transaction: T, options?: ReadOptions): Promise<TransactionResult<T>> {
    return rejecting(() => {
      const call = callOptionsOf('txn', options, READ_NAMES);
      const { request, resultOf } = transactionStep(transaction);
      return write(this.#context, request, call).then(resultOf) as Promise<TransactionResult<T>>;
    });
  }

  /**
   * Watches keys for changes. It reports every `put`, `delete`, `compareAndSet` and `txn` that this object starts after
   * the call. To be sure of any other write, await {@link Watcher.ready} first, or set `fromRevision`.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * for await (const event of kv.watch({ prefix: 'config/' })) console.log(event.type, event.key, event.entry?.text());
   * ```
   */
  watch(options: WatchOptions): Watcher;
  watch(options: WatchOptions, callback?: unknown): Watcher {
    if (typeof callback === 'function') {
      throw new TypeError('watch() takes no callback. Use: for await (const event of kv.watch(options)) { … }');
    }
    const watcher = new OpenWatcher(this.#context, options);
    if (options.fromRevision === undefined) {
      const forget = (): boolean => this.#context.opening.delete(opened);
      const opened: Promise<unknown> = watcher.ready.then(forget, forget);
      this.#context.opening.add(opened);
    }
    return watcher;
  }

  /**
   * Keeps a local copy of the keys with a prefix, through outages and compactions. Reading it needs no request.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const config = kv.mirror('config/');
   * await config.ready;
   * console.log(config.getJson<number>('config/uploadMb') ?? 25);
   * ```
   */
  mirror(prefix: string, options: BackgroundOptions = {}): Mirror {
    return new PrefixMirror(this.#context, prefix, options);
  }

  /**
   * Creates a lease, and keeps it alive until it is revoked or the store is closed.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const lease = await kv.lease({ ttlSeconds: 5 });
   * await kv.put('workers/w1', 'busy', { lease }); // Deleted about 5 s after this process dies.
   * ```
   */
  async lease(options: LeaseOptions = {}): Promise<Lease> {
    const call = callOptionsOf('lease', options, NAMES.lease);
    return grantLease(this.#context, timingOf(options), call, flagOf('keepAlive', options.keepAlive));
  }

  /**
   * Waits for a lock. Waiters acquire it in the order of their arrival, and keep waiting through outages. The lock is
   * not reentrant, and interoperates with `etcdctl lock`. Prefer {@link withLock}, which always releases it.
   *
   * @param name - A name outside your data, such as `locks/orders/1`. The lock stores keys under `name/`.
   * @throws RangeError if the name is a key, or has data under `name/`.
   * @throws NotApplied if `timeoutMs` passes, the signal aborts or the store is closed.
   */
  lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return lock(this.#context, name, options);
  }

  /**
   * Acquires a lock if it has no holder or waiter, and otherwise returns `null`.
   *
   * @param name - A name outside your data, such as `locks/orders/1`. The lock stores keys under `name/`.
   * @throws RangeError if the name is a key, or has data under `name/`.
   * @throws NotApplied if the store is unreachable.
   */
  tryLock(name: string, options: LockOptions = {}): Promise<Lock | null> {
    return tryLock(this.#context, name, options);
  }

  /**
   * Waits for a lock like {@link lock}, runs `work`, releases the lock, and returns the result of `work`. If the lock
   * is lost meanwhile, its signal aborts, and `work` must stop.
   *
   * @param name - A name outside your data, such as `locks/orders/1`. The lock stores keys under `name/`.
   * @throws RangeError if the name is a key, or has data under `name/`.
   * @throws OutcomeUnknown with the code `lock-lost` if `work` returns after the lock was lost. Its `cause` is a
   * {@link LeaseEnded}. An error that `work` throws is passed on unchanged.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * await kv.withLock('migrations', async ({ token, signal }) => {
   *   await fetch(`http://localhost:8000/migrate?token=${token}`, { method: 'POST', signal });
   * });
   * ```
   */
  withLock<T>(name: string, work: (lock: Lock) => T | PromiseLike<T>, options: LockOptions = {}): Promise<T> {
    return withLock(this.#context, name, work, options);
  }

  /**
   * Returns a fair semaphore. Each holder has a slot, and a fencing token for that slot.
   *
   * @param limit - Maximum number of holders. The first acquisition stores it, and the lower of the stored limit and
   * this one applies. A limit from {@link Semaphore.setLimit} overrides both.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * await kv.semaphore('exports', 3).withPermit(({ signal }) => fetch('http://localhost:8000/export', { signal }));
   * ```
   */
  semaphore(name: string, limit: number): Semaphore {
    return semaphoreOf(this.#context, name, limit);
  }

  /**
   * Returns a leader election, which interoperates with `etcdctl elect`.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const election = kv.elect('scheduler');
   * const leadership = await election.campaign('10.0.0.1:8080');
   * console.log((await election.leader())?.text()); // → 10.0.0.1:8080
   * await leadership.resign();
   * ```
   */
  elect(name: string): Election {
    return electionOf(this.#context, name);
  }

  /**
   * Runs a job once per period, on at most one of the instances that make this call. Periods are counted from the Unix
   * epoch, so a daily job is due at midnight UTC. The current period's run starts at once if no instance has claimed
   * it. A run holds the lock `name`. By default, periods that pass without a run are skipped, and a failed run is not
   * repeated. A new job does not run if its name is a key, or has data under `name/`.
   *
   * @throws RangeError if this store already has a job with this name. Close that job or abort its signal first.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * kv.every('jobs/daily-report', 86_400_000, async ({ token, signal }) => {
   *   await fetch(`http://localhost:8000/reports?token=${token}`, { method: 'POST', signal });
   * });
   * ```
   */
  every(name: string, periodMs: number, job: (run: Run) => unknown, options: EveryOptions = {}): Schedule {
    return every(this.#context, name, periodMs, job, options);
  }

  /**
   * Lists an instance of a service for as long as this process runs, under the key `service/id`. If its lease is lost,
   * it registers again, with the entry's latest value. Resolves once the instance is listed, and waits through outages
   * until then.
   *
   * @param id - The instance's ID, without `/`. A newer registration of the same ID ends an older one of this store. An
   * older one of another process is listed again once the newer one has ended. A write that sets a lease or a TTL
   * counts as such a newer registration.
   * @param value - Data for the instance's clients, such as its address.
   * @throws RangeError if the key holds a permanent record, which has no lease.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const registration = await kv.register('cache', 'c1', '10.0.0.1:11211');
   * await registration.update('10.0.0.1:11211 draining');
   * await registration.close(); // Before a planned shutdown.
   * ```
   */
  register(service: string, id: string, value: Bytes, options: RegisterOptions = {}): Promise<Registration> {
    return register(this.#context, service, id, value, options);
  }

  /**
   * Follows the list of a service's instances, sorted by ID. The array is frozen, because all readers share it.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * for await (const caches of kv.discover('cache')) console.log(caches.map((cache) => `${cache.id} ${cache.text()}`));
   * ```
   */
  discover(service: string, options: BackgroundOptions = {}): LiveView<readonly Instance[]> {
    return discover(this.#context, service, options);
  }

  /**
   * Returns the jobs of all instances with their last runs, sorted by name.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * for (const { name, lastRun } of await kv.listJobs()) console.log(name, lastRun?.outcome);
   * ```
   */
  listJobs(options: InspectOptions = {}): Promise<JobInfo[]> {
    return listJobs(this.#context, options);
  }

  /**
   * Returns all semaphores, and the locks and elections that have a holder, sorted by name.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * for (const { name, holders } of await kv.listLocks()) console.log(name, holders[0]?.instance);
   * ```
   */
  listLocks(options: InspectOptions = {}): Promise<LockInfo[]> {
    return listLocks(this.#context, options);
  }

  /**
   * Returns the registered services, sorted by name. A registration is a key `service/id` with a lease, so other keys
   * of that form that have a TTL are listed too.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * for (const { name, instances } of await kv.listServices()) console.log(name, instances.length);
   * ```
   */
  listServices(options: InspectOptions = {}): Promise<ServiceInfo[]> {
    return listServices(this.#context, options);
  }

  /**
   * Returns a view that adds a prefix to all keys and names, and removes it from results. It holds no resources, and
   * its recipes end when the store is closed. Use a lock's `guard` in the namespace that acquired the lock.
   *
   * @param prefix - It is added as it is, and must end in a separator such as `/` or `:`.
   * @throws RangeError if the prefix ends in a letter or digit, because `tenant1` would include the keys of `tenant10`.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * await kv.namespace('staging/').put('theme', 'dark'); // Writes the key staging/theme.
   * ```
   */
  namespace(prefix: string, options: NamespaceOptions = {}): KvNamespace {
    const prefixBytes = keyOf('prefix', checkPrefix(prefix));
    const { allowKeyOverlap } = checkNames('namespace', options, { allowKeyOverlap: true });
    if (!flagOf('allowKeyOverlap', allowKeyOverlap) && ENDS_IN_LETTER_OR_DIGIT.test(prefix)) {
      const expected =
        'ended with a separator such as "/", or it includes the keys of longer prefixes (if data is already stored under it, pass { allowKeyOverlap: true })';
      throw outOfRange('prefix', expected, prefix);
    }

    const context = this.#context;
    const backend = prefixed(context.backend, prefixBytes);
    return new KvNamespace({ ...context, backend, prefix: context.prefix + prefix });
  }
}
