/**
 * A watch that outlives connections. It remembers the last revision that it has received completely, subscribes again
 * from there, and drops anything older. The same mechanism provides backpressure: while its queue is full, it is not
 * subscribed, and the server's history holds the backlog.
 */
import { NotApplied } from '@dsys/core/service';
import * as shared from '@dsys/core/service/internal';
import type { CallOptions, ChangeStream } from '../../backend.ts';
import { Compacted, KvError } from '../../errors.ts';
import { rangeIncludes, ZERO_BYTE } from '../../keys.ts';
import type { Change, ChangeBatch, KeyRange, WatchRequest } from '../../model.ts';
import { EMPTY_WATCH_RANGE, etcdErrorName, Status } from '../grpc/index.ts';
import { ITEM_BYTES } from './call.ts';
import { type Attempt, backoffMs, type Caller, type Policy, READ } from './caller.ts';
import type { Connection } from './connection.ts';
import { Failure, failureOfStatus } from './failure.ts';
import { changeOf, watchRequestOf } from './translate.ts';
import { keepsCompactedDeletes, type WatchResponse, WatchStream } from './watch-stream.ts';

export const MAX_QUEUE_BYTES: number = 8 * 2 ** 20;
/** A subscription that has lasted this long resets the backoff, as progress does. An idle store makes none. */
const STABLE_MS = 5_000;

/** A server can refuse watches and still serve reads, so they have their own retries. */
const WATCH: Policy = { ...READ };

const streams = new WeakMap<Connection, WatchStream>();

export class RemoteWatch implements ChangeStream {
  createdAt = 0;
  readonly #caller: Caller;
  private readonly request: WatchRequest;
  private readonly range: KeyRange;
  private readonly onEnd: (watch: RemoteWatch) => void;
  /** Aborts once nothing more will be received. */
  private readonly endController = new AbortController();
  /** All changes up to this revision have been queued or returned. */
  private received = 0;
  private returned = 0;
  /** The highest revision that the cluster is known to have reached. */
  private observed = 0;
  private clusterId: bigint | null = null;
  private queue: Change[] = [];
  private queueBytes = 0;
  /** The changes of a revision whose remaining fragments have not arrived. */
  private partial: Change[] = [];
  private partialBytes = 0;
  private unsubscribe: (() => void) | null = null;
  private hasSubscribed = false;
  private isPaused = false;
  /** Number of subscriptions that have ended since the last change or progress. */
  private interruptions = 0;
  private isClosed = false;
  private error: unknown = null;
  private wake: (() => void) | null = null;

  /** `onEnd` is called once the watch holds no more resources. */
  constructor(caller: Caller, request: WatchRequest, onEnd: (watch: RemoteWatch) => void) {
    this.#caller = caller;
    this.request = request;
    this.range = { key: request.key.length === 0 ? ZERO_BYTE : request.key, end: request.end };
    this.onEnd = onEnd;
  }

  get progress(): number {
    return this.queue.length === 0 ? this.received : this.returned;
  }

  async open(options: CallOptions = {}): Promise<void> {
    const { clock, settings } = this.#caller;
    const endMs = clock.now() + (options.timeoutMs ?? settings.timeoutMs);
    const from = this.request.fromRevision ?? 0;
    try {
      // After a failover, the member's own revision may be older than writes that this client has already seen.
      if (from <= 0) this.createdAt = await this.latestRevision(options);
      this.received = this.returned = from > 0 ? from - 1 : this.createdAt;
      this.observed = this.createdAt;
      const timeoutMs = Math.max(1, Math.ceil(endMs - clock.now()));
      await this.#caller.run(WATCH, { ...options, timeoutMs }, (attempt) => this.subscribe(attempt));
    } catch (error) {
      this.close();
      throw error;
    }
  }

  async next(): Promise<ChangeBatch | null> {
    while (!this.isClosed) {
      if (this.queue.length > 0) return this.dequeue();
      if (this.error !== null) throw this.error;
      await new Promise<void>((resolve) => {
        this.wake = resolve;
      });
    }
    return null;
  }

  close(): void {
    this.isClosed = true;
    this.abort(null);
  }

  /** Drops the queue, and ends the watch with an error. */
  abort(error: unknown): void {
    this.received = this.progress;
    this.queue = [];
    this.end(error);
  }

  private dequeue(): ChangeBatch {
    const batch = { revision: this.received, changes: this.queue };
    this.returned = this.received;
    this.queue = [];
    this.queueBytes = 0;
    if (this.isPaused) void this.resume(0);
    return batch;
  }

  /** The error is thrown once the queue has been read. */
  private end(error: unknown): void {
    if (!this.endController.signal.aborted) this.error = error;
    this.endController.abort();
    this.detach();
    this.onEnd(this);
    this.wake?.();
  }

  private detach(): void {
    this.unsubscribe?.();
    this.unsubscribe = null;
    this.partial = [];
    this.partialBytes = 0;
  }

  private async resume(delayMs: number): Promise<void> {
    const { signal } = this.endController;
    this.isPaused = false;
    if (delayMs > 0) await shared.pause(this.#caller.clock, delayMs, signal);
    while (!signal.aborted) {
      try {
        return await this.#caller.run(WATCH, { signal }, (attempt) => this.subscribe(attempt));
      } catch (error) {
        if (!(error instanceof NotApplied && error.code === 'timeout')) this.end(error);
      }
    }
  }

  /** Resolves once the server has created the watch. */
  private subscribe({ connection, token, signal }: Attempt): Promise<void> {
    if (signal.aborted) throw new Failure('unavailable', 'the request was not sent');

    let stream = streams.get(connection);
    if (stream === undefined || !stream.isOpen || stream.token !== token) {
      const previous = stream;
      stream = new WatchStream(connection, token, this.#caller.clock);
      streams.set(connection, stream);
      previous?.drain();
    }

    // Starting one revision early turns the silent loss of deletes into a `Compacted` error.
    const early = Math.max(this.received, this.request.fromRevision ?? 0, 1);
    const start = keepsCompactedDeletes(connection.version) ? this.received + 1 : early;
    return new Promise((resolve, reject) => {
      const startMs = this.#caller.clock.now();
      let isCreated = false;
      const onAbort = (): void => onFailure(new Failure('interrupted', 'no response'));

      const onFailure = (failure: Failure): void => {
        signal.removeEventListener('abort', onAbort);
        this.detach();
        if (!isCreated) {
          reject(failure);
        } else if (failure.kind === 'unreadable') {
          this.end(new NotApplied('rejected', `The watch failed: ${failure.message}.`));
        } else {
          if (this.#caller.clock.now() - startMs >= STABLE_MS) this.interruptions = 0;
          void this.resume(backoffMs(this.interruptions++));
        }
      };

      const onResponse = (response: WatchResponse): void => {
        if (response.canceled && (isCreated || response.compact_revision > 0)) {
          // A server also cancels a watch that it considers stalled, which loses nothing.
          if (response.compact_revision === 0) return onFailure(new Failure('interrupted', 'cancelled'));
          this.end(new Compacted(response.compact_revision));
          resolve();
        } else if (response.canceled) {
          if (response.cancel_reason !== EMPTY_WATCH_RANGE) return onFailure(failureOfReason(response.cancel_reason));
          reject(new KvError('empty-range', 'The range of the watch is empty: its end must be after its first key.'));
        } else if (isCreated) {
          this.onChanges(response);
        } else if (response.created) {
          isCreated = true;
          signal.removeEventListener('abort', onAbort);
          this.onCreated(response);
          resolve();
        }
      };

      signal.addEventListener('abort', onAbort);
      const onProgress = (revision: number): void => this.onProgress(revision);
      this.unsubscribe = stream.subscribe(watchRequestOf(this.request, start), { onResponse, onProgress, onFailure });
    });
  }

  private onCreated({ header }: WatchResponse): void {
    if (this.hasSubscribed && this.request.endsOnReconnect) return this.close();
    this.hasSubscribed = true;

    const { revision = 0, cluster_id = 0n } = header ?? {};
    const isFirst = this.clusterId === null;
    this.createdAt ||= revision;

    // When `etcd grpc-proxy` joins a watch to an existing one, it makes up a header without a cluster ID.
    if (cluster_id === 0n) return;

    this.clusterId ??= cluster_id;
    if (cluster_id !== this.clusterId) {
      this.end(historyReplaced());
    } else if (revision < this.observed && !isFirst) {
      void this.checkHistory(this.observed);
    }

    this.observed = Math.max(this.observed, revision);
  }

  /** A member that lags will catch up. A cluster that went back in time would leave the watch silent instead. */
  private async checkHistory(observed: number): Promise<void> {
    const { signal } = this.endController;
    const latest = await this.latestRevision({ signal, timeoutMs: 60_000 }).catch(() => observed);
    if (latest < observed) this.end(historyReplaced());
  }

  private async latestRevision(options: CallOptions): Promise<number> {
    // The user may be permitted to read only the watched keys.
    const { key } = this.range;
    return (await this.#caller.unary('Range', { key, count_only: true }, READ, options)).header?.revision ?? 0;
  }

  private onProgress(revision: number): void {
    if (this.partial.length > 0 || revision <= this.received) return;
    this.received = revision;
    this.observed = Math.max(this.observed, revision);
    this.interruptions = 0;
    if (this.queue.length === 0) this.returned = revision;
  }

  /** The header's revision is not progress here: a server that replays history sends its latest one with every batch. */
  private onChanges({ events, fragment, header }: WatchResponse): void {
    if (events.length === 0 && !fragment && this.partial.length === 0) return this.onProgress(header?.revision ?? 0);

    for (const event of events) {
      const change = changeOf(event);
      const { entry, previous } = change;
      if (!rangeIncludes(this.range, entry.key)) return this.end(foreignEvent());
      if (entry.modRevision > (this.partial[0]?.entry.modRevision ?? entry.modRevision)) this.completeRevision();
      if (entry.modRevision <= this.received) continue;
      this.partial.push(change);
      this.partialBytes += 2 * ITEM_BYTES + entry.key.length + entry.value.length;
      if (previous !== null) this.partialBytes += ITEM_BYTES + previous.key.length + previous.value.length;
    }

    const { maxResponseBytes } = this.#caller.settings;
    if (this.partialBytes > maxResponseBytes) {
      const { modRevision } = this.partial[0]!.entry;
      const problem = `The changes of revision ${modRevision} exceed maxResponseBytes, ${maxResponseBytes}.`;
      return this.end(new NotApplied('rejected', `${problem} Watch fewer keys, or raise it.`));
    }

    if (!fragment) this.completeRevision();
    if (this.queueBytes > MAX_QUEUE_BYTES) {
      this.isPaused = true;
      this.detach();
    }
    if (this.queue.length > 0) this.wake?.();
  }

  private completeRevision(): void {
    const changes = this.partial;
    if (changes.length === 0) return;
    for (const change of changes) this.queue.push(change);
    this.queueBytes += this.partialBytes;
    this.partial = [];
    this.partialBytes = 0;
    this.onProgress(changes[0]!.entry.modRevision);
  }
}

/** etcd formats an error as `rpc error: code = Unauthenticated desc = etcdserver: invalid auth token`. */
function failureOfReason(reason: string): Failure {
  const text = reason.replace(/^rpc error: code = \w+ desc = /, '') || 'the server refused the watch';
  const failure = failureOfStatus(
    reason.startsWith('rpc error: code = Unavailable') ? Status.UNAVAILABLE : Status.FAILED_PRECONDITION,
    text,
  );
  // Older versions, such as 3.4.16, report an expired token in this way (`isWatchPermitted` in api/v3rpc/watch.go).
  const mayBeExpired = etcdErrorName(text) === 'permission-denied';
  return mayBeExpired ? new Failure('unauthenticated', failure.message, failure.status) : failure;
}

const foreignEvent = (): NotApplied =>
  new NotApplied(
    'rejected',
    'The watch failed: the server sent a key outside its range. Check the proxies in between.',
  );

const historyReplaced = (): Compacted =>
  Object.assign(new Compacted(0), {
    message: 'The cluster was restored or replaced, so the watch cannot continue. Read the current state instead.',
  });
