/**
 * Keeps the entry of one instance in the store, attached to a lease and with its latest value.
 *
 * A version of the key belongs to this registration if it has its lease, or none, as after a plain `put`. The registrar
 * adopts the value of every such version, from any writer. A version with another lease belongs to a newer registration.
 *
 * Each write requires that the key is unchanged since it was read. So the first one overwrites no permanent record, and
 * a later one reverts neither a newer value nor a newer registration.
 */

import * as shared from '@dsys/core/service/internal';
import { type Context, isFull, retry } from '../api/context.ts';
import { grantLease, type HeldLease, type Timing } from '../api/lease.ts';
import { type Deferred, Scope } from '../api/scope.ts';
import { openStream } from '../api/watch.ts';
import type { CallOptions } from '../backend.ts';
import { Compacted } from '../errors.ts';
import type { KeyValue, RangeResponse, TxnRequest } from '../model.ts';
import { untilDeleted } from './key-monitor.ts';
import { refusePermanentRecord } from './permanent-record.ts';
import { withinTtl } from './place.ts';
import { isRecoverable } from './queue.ts';

interface Settings {
  readonly key: Uint8Array;
  readonly timing: Timing;
  /** Aborts when the registration ends. */
  readonly scope: Scope;
  report(error: unknown): void;
  /** Whether this store has no later registration of the key. */
  isNewest(): boolean;
}

/** A write that succeeds only if the key still has this version, or is still absent. */
const putOver = (current: KeyValue | null, key: Uint8Array, value: Uint8Array, lease: HeldLease): TxnRequest => ({
  type: 'txn',
  compare: [{ key, field: 'modRevision', operator: '=', operand: current?.modRevision ?? 0 }],
  success: [{ type: 'put', key, value, lease: lease.id }],
  failure: [],
});

export class Registrar {
  private readonly context: Context;
  private readonly settings: Settings;
  private readonly call: CallOptions & { readonly signal: AbortSignal };
  private lease: HeldLease | undefined;
  /** The entry's latest known value, and the revision that wrote it. */
  private value: Uint8Array;
  private revision = 0;
  /** The revision that created the entry, or 0 while a newer registration has the key. */
  private createRevision = 0;
  /** The latest value from `update` that is not stored yet, and the calls that wait for it. */
  private wanted: Uint8Array | null = null;
  private readonly waiters = new Set<Deferred>();
  private watching: Scope | undefined;
  isReplaced = false;

  constructor(context: Context, settings: Settings, value: Uint8Array) {
    this.context = context;
    this.settings = settings;
    this.call = { signal: settings.scope.signal };
    this.value = value;
  }

  async create(): Promise<void> {
    const { context, call, value } = this;
    const { key, timing } = this.settings;
    const lease = await grantLease(context, timing, call);
    try {
      for (let current: KeyValue | null = null; ;) {
        const request: TxnRequest = { ...putOver(current, key, value, lease), failure: [{ type: 'range', key }] };
        const { succeeded, revision, responses } = await context.backend.execute(request, call);
        if (succeeded) return this.recordWrite(lease, value, revision, current);

        current = (responses[0] as RangeResponse).entries[0] ?? null;
        if (current !== null) await refusePermanentRecord(context, current, call);
      }
    } catch (error) {
      void lease.revoke();
      throw error;
    }
  }

  /** Writes the entry again whenever it is lost, detached or updated. Rejects once the registration or the store ends. */
  async maintain(): Promise<never> {
    const { signal } = this.call;
    for (;;) {
      signal.throwIfAborted();
      if (this.wanted === null) await this.untilOutdated();
      await retry(this.context, signal, () => this.restore(), this.settings.report);
    }
  }

  /** @param stored - Is settled when the value is stored or refused. The caller rejects it to stop waiting. */
  update(value: Uint8Array, stored: Deferred): Promise<void> {
    this.wanted = value;
    this.waiters.add(stored);
    this.watching?.abort();
    return stored.promise.finally(() => this.waiters.delete(stored));
  }

  /** Ends the registration, and leaves its key to a newer one. */
  replace(): void {
    this.isReplaced = true;
    this.settings.scope.abort();
  }

  /** Deletes the entry, also if it has no lease. It never rejects. */
  async remove(): Promise<void> {
    const { context, createRevision } = this;
    const { key } = this.settings;
    const isReachable = await this.lease?.revoke();
    if (this.isReplaced || createRevision === 0) return;

    const request: TxnRequest = {
      type: 'txn',
      compare: [
        { key, field: 'createRevision', operator: '=', operand: createRevision },
        { key, field: 'lease', operator: '=', operand: 0n },
      ],
      success: [{ type: 'delete', key }],
      failure: [],
    };
    const deleteDetached = () => context.backend.execute(request, { priority: 'urgent' });
    if (isReachable && (await deleteDetached().catch(() => null)) !== null) return;

    const onFailure = (error: unknown): void => {
      if (!isRecoverable(error)) throw error;
    };
    retry(context, context.closing, deleteDetached, onFailure).catch(() => undefined);
  }

  /** Resolves when the entry is deleted or loses its lease, or `update` is called. */
  private async untilOutdated(): Promise<void> {
    const lease = this.lease!;
    const watching = new Scope(this.call.signal, lease.signal);
    this.watching = watching;
    const isAttached = (entry: KeyValue): boolean => this.adopt(entry) && entry.lease === lease.id;
    try {
      await untilDeleted(this.context, this.settings.key, this.revision, isAttached, watching.signal);
    } catch (error) {
      if (!watching.signal.aborted) throw error;
    } finally {
      watching.abort();
    }
  }

  private async restore(): Promise<void> {
    const { context, call } = this;
    const { key, isNewest } = this.settings;
    for (;;) {
      const { entries, revision } = await context.backend.execute({ type: 'range', key }, call);
      const [entry] = entries;
      if (entry !== undefined && this.adopt(entry)) {
        if (await this.writeOver(entry)) return;
        continue;
      }

      this.lease!.end(isNewest() ? 'key-deleted' : 'released');
      // A restored store can have a lower revision.
      if (revision > this.revision) await this.adoptMissedValues();

      if (entry === undefined) {
        if (await this.writeOver(null)) return;
      } else {
        // Otherwise the two registrations would overwrite each other forever.
        this.createRevision = 0;
        await untilDeleted(context, key, revision, () => true, call.signal);
      }
    }
  }

  /** Returns whether a version belongs to this registration, and takes its value if that is newer. */
  private adopt(entry: KeyValue): boolean {
    if (entry.lease !== 0n && entry.lease !== this.lease!.id) return false;
    if (entry.modRevision > this.revision) {
      this.value = new Uint8Array(entry.value);
      this.revision = entry.modRevision;
      this.createRevision = entry.createRevision;
    }
    return true;
  }

  /** Replays the history up to the end of the entry, whose value may have changed while this process was cut off. */
  private adoptMissedValues(): Promise<void> {
    const { context } = this;
    const { key } = this.settings;

    const replayAfter = async (revision: number, signal: AbortSignal): Promise<void> => {
      const stream = await openStream(context, { key, fromRevision: revision + 1 }, signal);
      try {
        for (let batch = await stream.next(); batch !== null; batch = await stream.next()) {
          if (batch.changes.some(({ type, entry }) => type === 'delete' || !this.adopt(entry))) return;
        }
      } finally {
        stream.close();
      }
    };

    // The history of a restored store may not contain that end.
    return withinTtl(context, this.lease!, this.call.signal, (signal) =>
      replayAfter(this.revision, signal).catch(async (error: unknown) => {
        if (!(error instanceof Compacted)) throw error;
        const revision = error.compactRevision;
        const { entries } = await context.backend.execute({ type: 'range', key, revision }, { signal });
        if (revision > 0 && entries.some((entry) => this.adopt(entry))) await replayAfter(revision, signal);
      }),
    );
  }

  /** Writes the entry if the key still has this version, or is still absent. Returns whether it did. */
  private async writeOver(current: KeyValue | null): Promise<boolean> {
    const { context, call } = this;
    const { key, timing } = this.settings;
    const lease = this.lease!.isAlive() ? this.lease! : await grantLease(context, timing, call);
    const { wanted } = this;
    const value = wanted ?? this.value;
    const waiters = [...this.waiters];

    try {
      const { succeeded, revision } = await context.backend.execute(putOver(current, key, value, lease), call);
      if (!succeeded) return false;

      this.recordWrite(lease, value, revision, current);
      if (this.wanted === wanted) this.wanted = null;
      for (const waiter of waiters) waiter.resolve();
      return true;
    } catch (error) {
      // A value that the store will never accept must not keep the instance from being listed.
      if (!isRecoverable(error) && !isFull(error)) {
        if (this.wanted === wanted) this.wanted = null;
        for (const waiter of waiters) waiter.reject(error);
      }
      throw error;
    } finally {
      if (lease !== this.lease) void lease.revoke();
    }
  }

  /** The old lease is revoked only after the entry has moved, so that a live instance does not disappear. */
  private recordWrite(lease: HeldLease, value: Uint8Array, revision: number, previous: KeyValue | null): void {
    this.value = value;
    this.revision = revision;
    this.createRevision = previous?.createRevision ?? revision;
    if (lease === this.lease) return;

    void this.lease?.revoke();
    this.lease = lease;
    shared.onAbort(lease.signal, () => {
      if (lease.loss !== null) this.settings.report(lease.loss);
    });
  }
}
