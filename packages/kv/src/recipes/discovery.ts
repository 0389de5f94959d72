/** Service discovery. An instance is the key `service/id`, attached to a lease. */
import { NotApplied } from '@dsys/core/service';
import { checkNames } from '../api/arguments.js';
import { type Bytes, bytesOf } from '../api/bytes.js';
import { type Context, retry } from '../api/context.js';
import type { Entry } from '../api/entry.js';
import {
  grantLease,
  type HeldLease,
  LeaseEnded,
  type LeaseTiming,
  TIMING_NAMES,
  type Timing,
  timingOf,
} from '../api/lease.js';
import { Scope } from '../api/scope.js';
import { compareBytes } from '../keys.js';
import { BACKGROUND_NAMES, type BackgroundOptions, reporterOf } from './background.js';
import { untilDeleted } from './key-monitor.js';
import { checkId, checkName, isRecipeKey, keyUnder, rangeUnder } from './layout.js';
import { type LiveView, RangeView } from './live-view.js';
import { isRecoverable } from './queue.js';

/** Options of {@link Kv.register}. */
export interface RegisterOptions extends LeaseTiming, BackgroundOptions {}

/** The registration of an instance. */
export interface Registration {
  /** Removes the instance. It never rejects: if the store is unreachable, it retries in the background. */
  close(): Promise<void>;
  /** Calls `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void>;
}

/** A registered instance of a service. `text()` and `json()` return the value that it registered. */
export interface Instance extends Entry {
  /** The instance's ID. */
  readonly id: string;
}

const SLASH = 0x2f;

/** Keeps one key in the store. */
class Registrar {
  readonly #context: Context;
  readonly #key: Uint8Array;
  readonly #value: Uint8Array;
  readonly #timing: Timing;
  readonly #signal: AbortSignal;
  #lease: HeldLease | undefined;
  #revision = 0;

  constructor(context: Context, key: Uint8Array, value: Uint8Array, timing: Timing, signal: AbortSignal) {
    this.#context = context;
    this.#key = key;
    this.#value = value;
    this.#timing = timing;
    this.#signal = signal;
  }

  /** Moves the key to a new lease before it revokes the old one, so that a live instance does not disappear. */
  async write(): Promise<void> {
    const call = { signal: this.#signal };
    const lease = await grantLease(this.#context, this.#timing, call);
    try {
      const request = { type: 'put', key: this.#key, value: this.#value, lease: lease.id } as const;
      this.#revision = (await this.#context.backend.execute(request, call)).revision;
    } catch (error) {
      void lease.revoke();
      throw error;
    }

    void this.#lease?.revoke();
    this.#lease = lease;
  }

  /** Writes the key again whenever it is lost. Rejects once the signal aborts or the store closes. */
  async maintain(report: (error: unknown) => void): Promise<never> {
    for (;;) {
      await this.#untilLost();
      report(this.#lease!.signal.reason);
      await retry(this.#context, this.#signal, () => this.#untilVacant(), report);
      await retry(this.#context, this.#signal, () => this.write(), report);
    }
  }

  async remove(): Promise<void> {
    await this.#lease?.revoke();
  }

  async #untilLost(): Promise<void> {
    const lease = this.#lease!;
    const scope = new Scope(this.#signal, lease.signal);
    try {
      await untilDeleted(this.#context, this.#key, this.#revision, (entry) => entry.lease === lease.id, scope.signal);
      lease.end('key-deleted');
    } catch (error) {
      this.#signal.throwIfAborted();
      if (!(error instanceof LeaseEnded)) throw error;
    } finally {
      scope.abort();
    }
  }

  /** Waits while a newer registration has the same ID. Otherwise the two would overwrite each other forever. */
  async #untilVacant(): Promise<void> {
    const signal = this.#signal;
    const { entries, revision } = await this.#context.backend.execute({ type: 'range', key: this.#key }, { signal });
    if (entries.some(({ lease }) => lease !== this.#lease!.id)) {
      await untilDeleted(this.#context, this.#key, revision, () => true, signal);
    }
  }
}

export async function register(
  context: Context,
  service: string,
  id: string,
  value: Bytes,
  options: RegisterOptions,
): Promise<Registration> {
  const key = keyUnder(checkName('service', service), checkId(id));
  const bytes = bytesOf('value', value);
  const timing = timingOf(checkNames('register', options, { ...TIMING_NAMES, ...BACKGROUND_NAMES }));
  const report = reporterOf(context, 'register', `${service}/${id}`, options);
  const scope = new Scope(context.closing, options.signal);
  const registrar = new Registrar(context, key, bytes, timing, scope.signal);

  try {
    await retry(
      context,
      scope.signal,
      () => registrar.write(),
      (error) => {
        if (!isRecoverable(error)) throw error;
        report(error);
      },
    );
  } catch (error) {
    scope.abort();
    throw options.signal?.aborted ? new NotApplied('aborted', 'The registration was aborted.') : error;
  }

  const removed = registrar.maintain(report).catch((error: unknown) => {
    if (!scope.signal.aborted) report(error);
    scope.abort();
    return registrar.remove();
  });

  const close = (): Promise<void> => {
    scope.abort();
    return removed;
  };

  return { close, [Symbol.asyncDispose]: close };
}

export function discover(context: Context, service: string, options: BackgroundOptions): LiveView<readonly Instance[]> {
  const range = rangeUnder(checkName('service', service));
  const prefixBytes = range.key.length;
  // Keys with a further slash belong to a nested name, such as `cache/eu` under `cache`.
  const isChild = (key: Uint8Array): boolean => key.length > prefixBytes && !key.includes(SLASH, prefixBytes);

  return new RangeView<readonly Instance[]>(context, {
    range,
    report: reporterOf(context, 'discover', service, checkNames('discover', options, BACKGROUND_NAMES)),
    signal: options.signal,
    includes: (entry) => isChild(entry.key) && !isRecipeKey(entry),
    extend: (entry) => Object.assign(entry, { id: entry.key.slice(service.length + 1) }),
    summarize: (entries) =>
      Object.freeze([...entries.values()].sort((a, b) => compareBytes(a.keyBytes, b.keyBytes)) as Instance[]),
    isEqual: (a, b) =>
      a.length === b.length &&
      a.every(({ id, modRevision }, i) => id === b[i]!.id && modRevision === b[i]!.modRevision),
  });
}
