import type { Clock } from '@dsys/core/driver';
import { NotApplied } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { CallOptions, KvBackend, ReadOptions } from '../backend.js';
import type { KvRequest, ResponseTo } from '../model.js';
import type { BackgroundOptions } from '../recipes/background.js';
import { discover, type Instance, type RegisterOptions, type Registration, register } from '../recipes/discovery.js';
import { type Election, electionOf } from '../recipes/election.js';
import { type EveryOptions, every, type Run, type Schedule } from '../recipes/every.js';
import type { LiveView } from '../recipes/live-view.js';
import { type Lock, type LockOptions, lock, tryLock, withLock } from '../recipes/lock.js';
import { CALL_NAMES, callOptionsOf, flagOf, integerOf, positiveOf, READ_NAMES } from './arguments.js';
import { type Bytes, jsonOf } from './bytes.js';
import type { Context } from './context.js';
import { Entry } from './entry.js';
import { grantLease, type Lease, type LeaseOptions, TIMING_NAMES, timingOf } from './lease.js';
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
} from './requests.js';
import { DEFAULT_PAGE_SIZE, scanEntries } from './scan.js';
import { Deferred, Scope, wakeAt } from './scope.js';
import { compareAndSetRequest, transactionStep } from './transaction.js';
import type { Transaction, TransactionResult } from './transaction-types.js';
import type {
  AtRevision,
  CloseOptions,
  DeleteResult,
  KeySelector,
  Page,
  PageSize,
  PutResult,
  RangeQuery,
  WithLease,
  WithPrevious,
} from './types.js';
import { OpenWatcher, type Watcher, type WatchOptions } from './watch.js';

const NAMES = {
  get: { ...READ_NAMES, revision: true },
  list: { ...READ_NAMES, ...QUERY_NAMES },
  scan: { ...READ_NAMES, ...QUERY_NAMES, pageSize: true },
  count: { ...READ_NAMES, ...COUNT_NAMES },
  put: { ...CALL_NAMES, lease: true, previous: true },
  delete: { ...CALL_NAMES, previous: true },
  compareAndSet: { ...CALL_NAMES, lease: true },
  lease: { ...CALL_NAMES, ...TIMING_NAMES, keepAlive: true },
} as const;

/** With the releases and a leadership transfer, it fits into the 10 s that are commonly allowed after SIGTERM. */
const DRAIN_TIMEOUT_MS = 3000;

/**
 * A key-value store with etcd's data model, and the locks, elections, schedules and service discovery built on it.
 * `openKv` returns one that is embedded in your process, and `connectKv` one that uses remote servers.
 *
 * Reads and writes are linearizable. A call rejects with `KvError` if the store refused it, with `NotApplied` if it had
 * no effect for another reason, and with `OutcomeUnknown` if a write may have been applied.
 *
 * @example
 * ```ts
 * import { openKv } from '@dsys/kv';
 *
 * const kv = await openKv();
 * await kv.put('config/theme', 'dark');
 * console.log(await kv.getText('config/theme')); // → dark
 * await kv.close();
 * ```
 */
export class Kv {
  readonly #context: Context;
  readonly #lifetime = new Scope();
  /** Aborts when `close` stops waiting for the holders of locks. */
  readonly #draining = new Scope();
  /** The watches that must be open before a write is sent. */
  readonly #opening = new Set<Promise<unknown>>();
  readonly #closed = new Deferred();
  /** The byte-level API, with the rest of etcd's options, such as sorting by revision and inspecting leases. */
  readonly backend: KvBackend;

  /** Wraps a backend, which `close` will close. Applications call `openKv` or `connectKv` instead. */
  constructor(backend: KvBackend, clock: Clock) {
    this.backend = backend;
    this.#context = { backend, clock, closing: this.#lifetime.signal, leases: new Set() };
  }

  /** Returns a key's value and revisions, or `null` if it does not exist. */
  async get(key: Bytes, options?: AtRevision & ReadOptions): Promise<Entry | null> {
    const call = callOptionsOf('get', options, NAMES.get);
    const stored = (await this.backend.execute(getRequest(key, options), call)).entries[0];
    return stored === undefined ? null : new Entry(stored, typeof key === 'string' ? key : undefined);
  }

  /** Returns a key's value as a string, or `undefined` if it does not exist. */
  async getText(key: Bytes, options?: AtRevision & ReadOptions): Promise<string | undefined> {
    return (await this.get(key, options))?.text();
  }

  /** Returns a key's value parsed as JSON, or `undefined` if it does not exist. The type `T` is not checked. */
  async getJson<T = unknown>(key: Bytes, options?: AtRevision & ReadOptions): Promise<T | undefined> {
    return (await this.get(key, options))?.json<T>();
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
    return pageOf(request, await this.backend.execute(request, callOptionsOf('list', query, NAMES.list)));
  }

  /**
   * Iterates over the selected keys. It reads them in pages, all at one revision, and throws `Compacted` if that
   * revision is compacted meanwhile. `timeoutMs` applies to each page.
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
    return scanEntries(this.backend, request, positiveOf('pageSize', query.pageSize) ?? DEFAULT_PAGE_SIZE, call);
  }

  /** Returns the number of selected keys. */
  async count(query: KeySelector & AtRevision & ReadOptions): Promise<number> {
    return (await this.backend.execute(countRequest(query), callOptionsOf('count', query, NAMES.count))).count;
  }

  /** Writes a key. */
  async put(key: Bytes, value: Bytes, options?: WithLease & WithPrevious & CallOptions): Promise<PutResult> {
    const call = callOptionsOf('put', options, NAMES.put);
    return putResultOf(await this.#write(putRequest(key, value, options), call));
  }

  /** Writes a key whose value is `JSON.stringify(value)`. */
  async putJson(key: Bytes, value: unknown, options?: WithLease & WithPrevious & CallOptions): Promise<PutResult> {
    return this.put(key, jsonOf(value), options);
  }

  /** Deletes a key, or atomically all keys of a selector such as `{ prefix: 'sessions/' }`. */
  async delete(keys: Bytes | KeySelector, options?: WithPrevious & CallOptions): Promise<DeleteResult> {
    const call = callOptionsOf('delete', options, NAMES.delete);
    return deleteResultOf(await this.#write(deleteRequest(keys, options), call));
  }

  /**
   * Writes a key only if it is in the expected state, and returns whether it was.
   *
   * @param expected - The result of `get` if the key must not have been written since, a value that the key must have,
   * or `null` if it must not exist.
   * @param value - The new value, or `null` to delete the key.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * for (let done = false; !done; ) {
   *   const entry = await kv.get('visits');
   *   done = await kv.compareAndSet('visits', entry, String((entry?.json<number>() ?? 0) + 1));
   * }
   * ```
   */
  async compareAndSet(
    key: Bytes,
    expected: Entry | Bytes | null,
    value: Bytes | null,
    options?: WithLease & CallOptions,
  ): Promise<boolean> {
    const call = callOptionsOf('compareAndSet', options, NAMES.compareAndSet);
    return (await this.#write(compareAndSetRequest(key, expected, value, options), call)).succeeded;
  }

  /**
   * Runs `do` if all conditions hold, and `else` otherwise, atomically. An operation may itself be a transaction. A
   * branch may write each key only once.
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
  async txn<const T extends Transaction>(transaction: T, options?: ReadOptions): Promise<TransactionResult<T>> {
    const call = callOptionsOf('txn', options, READ_NAMES);
    const { request, resultOf } = transactionStep(transaction);
    return resultOf(await this.#write(request, call)) as TransactionResult<T>;
  }

  /** Discards the history before a revision. An embedded store does this automatically by default. */
  async compact(revision: number, options?: CallOptions): Promise<void> {
    await this.backend.compact(integerOf('revision', revision, 1), callOptionsOf('compact', options, CALL_NAMES));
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
    if (typeof callback === 'function')
      throw new TypeError('watch() takes no callback. Use: for await (const event of kv.watch(options)) { … }');
    const watcher = new OpenWatcher(this.#context, options);
    if (options.fromRevision === undefined) {
      const forget = (): boolean => this.#opening.delete(opened);
      const opened: Promise<unknown> = watcher.ready.then(forget, forget);
      this.#opening.add(opened);
    }
    return watcher;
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
   * @throws NotApplied if `timeoutMs` passes, the signal aborts or the store is closed.
   */
  lock(name: string, options: LockOptions = {}): Promise<Lock> {
    return lock(this.#context, name, options);
  }

  /**
   * Acquires a lock if it has no holder or waiter, and otherwise returns `null`.
   *
   * @throws NotApplied if the store is unreachable.
   */
  tryLock(name: string, options: LockOptions = {}): Promise<Lock | null> {
    return tryLock(this.#context, name, options);
  }

  /**
   * Waits for a lock like {@link lock}, runs `work`, releases the lock, and returns the result of `work`. If the lock
   * is lost meanwhile, its signal aborts, and `work` must stop.
   *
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
   * it. A run holds the lock `name`. Periods that pass without a run are skipped, and a failed run is not repeated.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * kv.every('daily-report', 86_400_000, async ({ token, signal }) => {
   *   await fetch(`http://localhost:8000/reports?token=${token}`, { method: 'POST', signal });
   * });
   * ```
   */
  every(name: string, periodMs: number, job: (run: Run) => unknown, options: EveryOptions = {}): Schedule {
    return every(this.#context, name, periodMs, job, options);
  }

  /**
   * Lists an instance of a service for as long as this process runs, under the key `service/id`. If its lease is lost,
   * it registers again. Resolves once the instance is listed, and waits through outages until then.
   *
   * @param id - The instance's ID, without `/`. A newer registration of the same ID replaces an older one.
   * @param value - Data for the instance's clients, such as its address.
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * const registration = await kv.register('cache', 'c1', '10.0.0.1:11211');
   * await registration.close(); // Before a planned shutdown.
   * ```
   */
  register(service: string, id: string, value: Bytes, options: RegisterOptions = {}): Promise<Registration> {
    return register(this.#context, service, id, value, options);
  }

  /**
   * Follows the list of a service's instances, sorted by ID.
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
   * Ends all watches and recipes, aborts the signals of all locks and leases, releases them, and closes the backend.
   *
   * A lock stays held and renewed until its work has stopped: until the callback of `withLock` or `every` returns, or
   * the holder calls `release()` or `resign()`. Reads and writes still work meanwhile. After `drainTimeoutMs`, the lock
   * of a callback that still runs is left to expire, and all others are released. The releases take at most 2 s more.
   *
   * Inside such a callback, `await kv.close()` takes the whole `drainTimeoutMs`. A further call can shorten the wait.
   *
   * @example
   * ```ts
   * declare const kv: import('@dsys/kv').Kv;
   * process.once('SIGTERM', () => kv.close({ drainTimeoutMs: 20_000 }));
   * ```
   */
  async close(options?: CloseOptions): Promise<void> {
    // As a listener, it receives an event or a signal name, so other properties are not errors.
    const timeoutMs = integerOf('drainTimeoutMs', options?.drainTimeoutMs ?? DRAIN_TIMEOUT_MS, 0);
    const { clock } = this.#context;
    const giveUp = (): void => this.#draining.abort();
    if (timeoutMs === 0) giveUp();
    else shared.onAbort(this.#draining.signal, wakeAt(clock, clock.now() + timeoutMs, giveUp));
    // A listener of a lock's signal may call this method again before `#close` has returned.
    if (!this.#lifetime.signal.aborted) this.#close().then(this.#closed.resolve, this.#closed.reject);
    return this.#closed.promise;
  }

  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  async #close(): Promise<void> {
    this.#lifetime.abort(new NotApplied('closed', 'The store has been closed.'));
    await Promise.all([...this.#context.leases].map((lease) => lease.close(this.#draining.signal)));
    this.#draining.abort();
    await this.backend.close();
  }

  #write<R extends KvRequest>(request: R, call: ReadOptions | undefined): Promise<ResponseTo<R>> {
    return this.#opening.size === 0 ? this.backend.execute(request, call) : this.#writeAfterWatches(request, call);
  }

  async #writeAfterWatches<R extends KvRequest>(request: R, call: ReadOptions = {}): Promise<ResponseTo<R>> {
    const { clock } = this.#context;
    const deadline = shared.deadlineIn(clock, call.timeoutMs ?? 2 ** 31 - 1, call.signal);
    const opened = Promise.all(this.#opening);
    await shared.withSignal(clock, deadline, (stop) => Promise.race([opened, shared.whenAborted(stop)]));
    const reason = shared.interruptionOf(clock, deadline);
    if (reason !== null) throw new NotApplied(reason, 'The write was not sent, because a watch was still opening.');
    const timeoutMs = call.timeoutMs && Math.max(1, Math.floor(deadline.atMs - clock.now()));
    return this.backend.execute(request, { ...call, timeoutMs });
  }
}
