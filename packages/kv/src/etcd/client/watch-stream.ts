/**
 * One Watch call, which carries many watches. A stream per watch would end each one with a reset, and HTTP/2 servers
 * close the connection of a client that resets streams quickly (CVE-2023-44487).
 *
 * The server assigns the watch IDs, and watches are created one at a time. `etcd grpc-proxy` 3.4 ignores a client's IDs,
 * and confirms concurrent creates in any order (server/proxy/grpcproxy/watch_broadcast.go).
 */

import type { Clock } from '@dsys/core/driver';
import type { Message, MessageInit } from '../proto/index.ts';
import { Call, encodeRequest } from './call.ts';
import type { Connection } from './connection.ts';
import { Failure } from './failure.ts';

export type WatchResponse = Message<'WatchResponse'>;

/** Receives the responses for one watch. */
export interface Subscriber {
  onResponse(response: WatchResponse): void;
  /** All changes up to this revision have been sent. */
  onProgress(revision: number): void;
  onFailure(failure: Failure): void;
}

interface Subscription {
  readonly request: MessageInit<'WatchCreateRequest'>;
  /** `NO_WATCH` until the server has created it. */
  id: bigint;
  /** `null` once it is cancelled. */
  subscriber: Subscriber | null;
  /** Number of progress requests that had been sent when it was created. */
  createdAfter: number;
}

/** The ID in the response to a refused create, and in a progress response for all watches. */
const NO_WATCH = -1n;
/** Progress lets a quiet watch resume after a compaction. etcd sends it unprompted only every 10 minutes. */
const PROGRESS_INTERVAL_MS = 5_000;

/** Returns whether an etcd version has a fix that appeared in these patch releases of 3.4 and 3.5. */
export function hasFix(version: string, patchOf34: number, patchOf35: number): boolean {
  const [major = 0, minor = 0, patch = 0] = version.split('.').map((part) => Number.parseInt(part, 10));
  if (major !== 3) return major > 3;
  return minor === 4 ? patch >= patchOf34 : minor === 5 ? patch >= patchOf35 : minor > 5;
}

/** In older versions, a requested progress response can overtake events (etcd#15695). */
const hasOrderedProgress = (version: string): boolean => hasFix(version, 25, 8);
/**
 * In older versions, a watch that starts at the compaction revision can miss that revision's deletes: always before
 * 3.4.34 and 3.5.16 (etcd#18474), and since then if etcd restarted during the compaction (etcd#19179).
 */
export const keepsCompactedDeletes = (version: string): boolean => hasFix(version, 36, 18);

export class WatchStream {
  /** The server checks each create against the token that opened the stream. */
  readonly token: string | null;
  isOpen = true;
  private readonly clock: Clock;
  private readonly call: Call<'Watch'>;
  private readonly subscriptions = new Map<bigint, Subscription>();
  /** The watch whose create request is in flight, and those that wait behind it. */
  private creating: Subscription | undefined;
  private readonly queued = new Set<Subscription>();
  private progressRequests = 0;
  private progressResponses = 0;
  private cancelTimer: () => void = () => undefined;

  constructor(connection: Connection, token: string | null, clock: Clock) {
    this.token = token;
    this.clock = clock;
    this.call = new Call(connection, 'Watch', { isRepeatable: true, requiresLeader: true, token });
    this.tickLater(hasOrderedProgress(connection.version));
    void this.receive();
  }

  /** Creates a watch, and returns a function that cancels it. The subscriber's first response has `created` set. */
  subscribe(request: MessageInit<'WatchCreateRequest'>, subscriber: Subscriber): () => void {
    const subscription: Subscription = { request, subscriber, id: NO_WATCH, createdAfter: 0 };
    this.queued.add(subscription);
    if (this.creating === undefined) this.createNext();
    return () => this.cancel(subscription);
  }

  /** Accepts no more watches, and ends once the current ones have. */
  drain(): void {
    this.isOpen = false;
    if (this.isIdle) this.call.cancel();
  }

  private send(request: MessageInit<'WatchRequest'>): void {
    this.call.send(encodeRequest('Watch', request));
  }

  private get isIdle(): boolean {
    return this.subscriptions.size === 0 && this.queued.size === 0 && !this.creating?.subscriber;
  }

  private createNext(): void {
    [this.creating] = this.queued;
    if (this.creating === undefined) return;
    this.queued.delete(this.creating);
    this.send({ create_request: this.creating.request });
  }

  private cancel(subscription: Subscription): void {
    const { id } = subscription;
    Object.assign(subscription, { subscriber: null, id: NO_WATCH });
    this.queued.delete(subscription);
    if (this.subscriptions.delete(id)) this.send({ cancel_request: { watch_id: id } });
    if (!this.isOpen) this.drain();
  }

  /** Requests progress, or ends a stream that has no watches, so that it does not keep its connection open. */
  private tickLater(requestsProgress: boolean): void {
    const abandoned = this.creating?.subscriber === null ? this.creating : null;
    this.cancelTimer = this.clock.wakeAfter(PROGRESS_INTERVAL_MS, () => {
      if (this.isIdle) return this.drain();
      // A create that is never answered would block all later ones.
      if (this.creating === abandoned) return this.call.fail(new Failure('interrupted', 'no response to a new watch'));
      this.tickLater(requestsProgress);
      if (!requestsProgress) return;
      this.progressRequests++;
      this.send({ progress_request: {} });
    });
  }

  private async receive(): Promise<void> {
    let failure = new Failure('interrupted', 'the server ended the watch stream');
    try {
      for (let response = await this.call.next(); response !== null; response = await this.call.next()) {
        this.dispatch(response);
      }
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      failure = error;
    }

    this.isOpen = false;
    this.cancelTimer();
    const ended = [...this.subscriptions.values(), ...(this.creating ? [this.creating] : []), ...this.queued];
    this.subscriptions.clear();
    for (const { subscriber } of ended) subscriber?.onFailure(failure);
  }

  private dispatch(response: WatchResponse): void {
    const { watch_id, created, canceled, header } = response;
    if (watch_id === NO_WATCH && !created) {
      if (!canceled && this.progressResponses < this.progressRequests) this.dispatchProgress(header?.revision ?? 0);
      return;
    }

    const subscription = created ? this.creating : this.subscriptions.get(watch_id);
    if (subscription === undefined) return;

    if (created) {
      // Older versions refuse a create with the ID 0, which may belong to another watch.
      if (!canceled) {
        this.subscriptions.set(
          watch_id,
          Object.assign(subscription, { id: watch_id, createdAfter: this.progressRequests }),
        );
      }
      this.createNext();
    } else if (canceled) {
      this.subscriptions.delete(watch_id);
    }

    subscription.subscriber?.onResponse(response);
    if (canceled || subscription.subscriber === null) this.cancel(subscription);
  }

  /**
   * A progress response says nothing about a watch that was created after its request. The server may skip requests, so
   * all that is known is that the nth response belongs to the nth request or a later one.
   */
  private dispatchProgress(revision: number): void {
    this.progressResponses++;
    for (const { createdAfter, subscriber } of this.subscriptions.values()) {
      if (createdAfter < this.progressResponses) subscriber?.onProgress(revision);
    }
  }
}
