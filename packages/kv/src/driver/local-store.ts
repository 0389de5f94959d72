/** A member's copy of the store, with the work that is not replicated: building responses, watches and freeing memory. */
import type { Clock } from '@dsys/core/driver';
import { Compacted } from '../errors.ts';
import type { KvResponse } from '../model.ts';
import type { Outcome } from '../store/execution.ts';
import { KvMachine } from '../store/machine.ts';
import { oldestRevisionOf, ResponseBuilder } from '../store/responses.ts';
import { SLICE_ITEMS, type Sliced } from '../store/slices.ts';
import type { Store } from '../store/store.ts';
import type { KvSettings } from './options.ts';
import { Scheduler } from './scheduler.ts';
import { WatchHub } from './watches/watch-hub.ts';

/** A write whose response this member builds when it applies the write. */
export interface AwaitedWrite {
  readonly tag: number;
  response: Promise<KvResponse> | null;
}

/** A response may be as large as the quota, and at least this large. */
const MIN_RESPONSE_LIMIT_BYTES = 64 * 2 ** 20;

export class LocalStore {
  readonly machine: KvMachine;
  readonly scheduler: Scheduler;
  readonly watches: WatchHub;
  /** Whether the store has diverged, or a repair is replacing it. */
  isExcluded: () => boolean = () => false;
  private readonly maxResponseBytes: number;
  private readonly awaited = new Map<number, AwaitedWrite>();
  private lastTag: number;
  private isReclaiming = false;

  /** @param firstTag - A random integer below 2^52, so that no two processes use the same tags. */
  constructor(settings: Pick<KvSettings, 'quotaBytes' | 'watch'>, clock: Clock, firstTag: number) {
    this.maxResponseBytes = Math.max(settings.quotaBytes, MIN_RESPONSE_LIMIT_BYTES);
    this.lastTag = firstTag;
    this.machine = new KvMachine({
      awaiting: (tag) => {
        const call = this.awaited.get(tag);
        return call && ((store, outcome) => this.complete(call, store, outcome));
      },
      onChanged: () => {
        // The watchers may have followed another history. This error makes them read the keys again.
        if (this.isExcluded()) this.watches.close(new Compacted(this.store.revision));
        this.watches.update(this.store);
      },
    });

    this.scheduler = new Scheduler(clock);
    this.watches = new WatchHub(this.store, clock, this.scheduler, settings.watch);
  }

  /** The current store. Installing a snapshot replaces it. */
  get store(): Store {
    return this.machine.store;
  }

  expect(): AwaitedWrite {
    const call = { tag: ++this.lastTag, response: null };
    this.awaited.set(call.tag, call);
    return call;
  }

  forget({ tag }: AwaitedWrite): void {
    this.awaited.delete(tag);
  }

  /** Builds the response of a request that has just run. */
  respond(store: Store, outcome: Outcome): KvResponse | Promise<KvResponse> {
    const built = this.scheduler.start(new ResponseBuilder(store.versions, this.maxResponseBytes).build(outcome));
    if (!(built instanceof Promise)) return built;
    const pin = store.pin(oldestRevisionOf(outcome));
    return built.finally(() => store.pins.delete(pin));
  }

  /** Whether a reader, such as a snapshot, keeps compacted versions in memory, so that `reclaim` must be repeated. */
  get isReclaimPending(): boolean {
    const { pins, compactRevision } = this.store;
    return [...pins].some(({ revision }) => revision < compactRevision);
  }

  /** Frees the memory of compacted versions in the background. */
  reclaim(): void {
    if (!this.isReclaiming) void this.scheduler.start(this.reclaimInSlices());
  }

  private *reclaimInSlices(): Sliced<void> {
    this.isReclaiming = true;
    while (this.store.reclaim(SLICE_ITEMS / 2)) yield;
    this.isReclaiming = false;
  }

  private complete(call: AwaitedWrite, store: Store, outcome: Outcome): void {
    call.response = (async () => this.respond(store, outcome))();
    call.response.catch(() => undefined); // The caller may have timed out.
  }
}
