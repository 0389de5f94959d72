/**
 * etcd's Watch service. One stream carries many watches.
 *
 * Each watch takes a batch from the store only after its previous one was sent, and a batch is sent only while the
 * client reads. If the store cancels a watch because of that, the watch is opened again where it stopped.
 */
import { setImmediate as nextTurn } from 'node:timers/promises';
import type { ChangeStream } from '../../backend.ts';
import { sizeOf as sizeOfChange } from '../../driver/watches/watcher.ts';
import { Compacted, WatchStalled } from '../../errors.ts';
import { compareBytes, isOpenEnded, isSingleKey, ZERO_BYTE } from '../../keys.ts';
import type { Change, ChangeBatch, WatchRequest } from '../../model.ts';
import { DUPLICATE_WATCH_ID, EMPTY_WATCH_RANGE, etcdError } from '../grpc/index.ts';
import { type Message, type MessageInit, sizeOf } from '../proto/index.ts';
import type { Call, Handlers, Inbox, Outbox, ServerContext } from './handlers.ts';
import type { Limits } from './options.ts';
import { eventMessage } from './translate.ts';

type WatchOutbox = Outbox<MessageInit<'WatchResponse'>>;

/** In a request, this ID asks the server to choose one. */
const AUTOMATIC_ID = 0n;
/** In a response, this ID stands for a refused watch, or for all watches of the stream. */
const NO_ID = -1n;
const [NOPUT, NODELETE] = [0, 1];
const PROGRESS_RETRY_MS = 50;
/** Beyond this, a batch that cannot be sent yet is dropped, and read from the history again later. */
const MAX_WAITING_BYTES = 32 * 2 ** 20;

/** What the streams of a server share. */
interface Shared {
  readonly context: ServerContext;
  readonly limits: Limits;
  readonly progressIntervalMs: number;
  /** The total weight of the open watches. */
  weight: number;
  /** The size of the batches that wait for their clients. */
  waitingBytes: number;
}

interface Watch {
  readonly id: bigint;
  readonly request: WatchRequest;
  /** 1, plus 1 for each KiB of its range's keys. */
  readonly weight: number;
  readonly wantsFragments: boolean;
  readonly wantsProgress: boolean;
  changes: ChangeStream | undefined;
  /** Whether all that `changes` has returned was sent. */
  isIdle: boolean;
  /** Whether it has had no events since the last progress interval. */
  isQuiet: boolean;
}

export function watchHandlers(context: ServerContext, limits: Limits, progressIntervalMs: number): Handlers {
  const shared: Shared = { context, limits, progressIntervalMs, weight: 0, waitingBytes: 0 };
  return { Watch: (outbox, call) => new WatchStream(shared, outbox, call) };
}

class WatchStream implements Inbox<Message<'WatchRequest'>> {
  private readonly shared: Shared;
  private readonly outbox: WatchOutbox;
  private readonly watches = new Map<bigint, Watch>();
  private nextId = 0n;
  /** Resolves when the last watch that waits for the client has sent its batch. */
  private sendQueueTail: Promise<void> = Promise.resolve();
  private progressRetry: NodeJS.Timeout | undefined;

  constructor(shared: Shared, outbox: WatchOutbox, { signal }: Call) {
    this.shared = shared;
    this.outbox = outbox;
    const ticker = setInterval(() => this.notifyProgress(), shared.progressIntervalMs);
    signal.addEventListener('abort', () => {
      clearInterval(ticker);
      clearTimeout(this.progressRetry);
      for (const watch of this.watches.values()) this.remove(watch);
    });
  }

  async receive({ create_request, cancel_request, progress_request }: Message<'WatchRequest'>): Promise<void> {
    if (create_request) {
      await this.create(create_request);
    } else if (cancel_request) {
      this.cancel(cancel_request.watch_id);
    } else if (progress_request) {
      await nextTurn().then(() => this.answerProgress());
    }
  }

  /** The watches continue, as in etcd. The JSON gateway depends on it. */
  halfClose(): void {
    return;
  }

  private async create(message: Message<'WatchCreateRequest'>): Promise<void> {
    const { context, limits } = this.shared;

    const refuse = (reason: string): void =>
      this.outbox.send({
        header: context.header(),
        watch_id: NO_ID,
        created: true,
        canceled: true,
        cancel_reason: reason,
      });

    const request = watchRequestOf(message);
    const weight = 1 + ((message.key.length + message.range_end.length) >> 10);
    if (isEmptyRange(request)) return refuse(EMPTY_WATCH_RANGE);
    if (message.watch_id !== AUTOMATIC_ID && this.watches.has(message.watch_id)) return refuse(DUPLICATE_WATCH_ID);
    if (this.shared.weight + weight > limits.maxWatches) return refuse(etcdError('too-many-requests').message);

    const watch: Watch = {
      id: message.watch_id === AUTOMATIC_ID ? this.freeId() : message.watch_id,
      request,
      weight,
      wantsFragments: message.fragment,
      wantsProgress: message.progress_notify,
      changes: undefined,
      isIdle: false,
      isQuiet: true,
    };

    this.watches.set(watch.id, watch);
    this.shared.weight += weight;

    // A watch of compacted history is first created, and then cancelled.
    const failure = await this.open(watch, request.fromRevision).then(
      () => null,
      (error: unknown) => error,
    );
    if (failure !== null && !(failure instanceof Compacted)) throw failure;

    this.outbox.send({ header: context.header(watch.changes?.createdAt), watch_id: watch.id, created: true });
    if (failure !== null) {
      this.fail(watch, failure);
    } else {
      this.forward(watch).catch((error: unknown) => this.fail(watch, error));
    }
  }

  private freeId(): bigint {
    while (this.watches.has(this.nextId)) this.nextId++;
    return this.nextId++;
  }

  private async open(watch: Watch, fromRevision: number | undefined): Promise<void> {
    watch.changes = await this.shared.context.member.backend.watchShared({ ...watch.request, fromRevision });
    if (!this.isOpen(watch)) watch.changes.close();
  }

  private isOpen(watch: Watch): boolean {
    return this.watches.get(watch.id) === watch;
  }

  private async forward(watch: Watch): Promise<void> {
    while (this.isOpen(watch)) {
      watch.isIdle = true;
      try {
        await watch.changes!.next().then((batch) => this.offer(watch, batch));
      } catch (error) {
        watch.isIdle = false;
        if (!(error instanceof WatchStalled)) throw error;
        await this.open(watch, error.resumeRevision);
      }
    }
  }

  /** Sends a batch, or returns a promise that resolves once it was sent. */
  private offer(watch: Watch, batch: ChangeBatch | null): Promise<void> | void {
    watch.isIdle = false;
    if (batch === null) return this.remove(watch);
    if (!this.outbox.isFull) return this.send(watch, batch);
    const bytes = batch.changes.reduce((sum, change) => sum + sizeOfChange(change), 0);
    if (this.shared.waitingBytes + bytes <= MAX_WAITING_BYTES) return this.sendLater(watch, batch, bytes);
    return this.readAgainLater(watch, batch.changes[0]!.entry.modRevision);
  }

  private async sendLater(watch: Watch, batch: ChangeBatch, bytes: number): Promise<void> {
    this.shared.waitingBytes += bytes;
    await this.whenRead(() => this.send(watch, batch));
    this.shared.waitingBytes -= bytes;
  }

  private readAgainLater(watch: Watch, fromRevision: number): Promise<void> {
    watch.changes!.close();
    return this.whenRead(async () => {
      if (!this.isOpen(watch)) return;
      await this.open(watch, fromRevision);
      const batch = await watch.changes!.next();
      if (batch !== null) this.send(watch, batch);
    });
  }

  /** Runs a step when the client has caught up. The watches of a stream take turns. */
  private whenRead(step: () => Promise<void> | void): Promise<void> {
    const done = this.sendQueueTail.then(async () => {
      while (this.outbox.isFull) await this.outbox.drained();
      await step();
    });
    this.sendQueueTail = done.catch(() => undefined);
    return done;
  }

  private send(watch: Watch, { revision, changes }: ChangeBatch): void {
    if (!this.isOpen(watch)) return;
    const header = this.shared.context.header(revision);
    const events = changes.map(sharedEventMessage);
    const parts = watch.wantsFragments ? fragmentsOf(events, this.shared.limits.maxRequestBytes) : [events];
    for (const part of parts) {
      this.outbox.send({ header, watch_id: watch.id, events: part, fragment: part !== parts.at(-1) });
    }
    watch.isQuiet = false;
  }

  private cancel(id: bigint): void {
    const watch = this.watches.get(id);
    if (watch === undefined) return;
    this.remove(watch);
    this.outbox.send({ header: this.shared.context.header(), watch_id: id, canceled: true });
  }

  private fail(watch: Watch, error: unknown): void {
    if (!this.isOpen(watch)) return;
    if (!(error instanceof Compacted)) return this.outbox.end(error);
    this.remove(watch);
    // The header has no revision, because clients would resume after it.
    const header = this.shared.context.header(0);
    this.outbox.send({ header, watch_id: watch.id, canceled: true, compact_revision: error.compactRevision });
  }

  private remove(watch: Watch): void {
    if (!this.isOpen(watch)) return;
    this.watches.delete(watch.id);
    this.shared.weight -= watch.weight;
    watch.changes?.close();
  }

  /**
   * Whether the client has been sent all changes up to the member's revision. A client resumes after a reported
   * revision, so a watch that starts later must not get one.
   *
   * Call it only at the start of a turn. Otherwise a batch may be on its way from `next` to `forward`.
   */
  private isCurrent({ isIdle, changes, request }: Watch): boolean {
    const { revision } = this.shared.context.member.backend;
    return isIdle && changes!.progress >= revision && (request.fromRevision ?? 0) <= revision + 1;
  }

  /** The answer speaks for all watches of the stream, so it waits for those that are catching up. */
  private answerProgress(): void {
    clearTimeout(this.progressRetry);
    if (this.watches.size === 0) return;
    if (!this.outbox.isFull && [...this.watches.values()].every((watch) => this.isCurrent(watch))) {
      this.outbox.send({ header: this.shared.context.header(), watch_id: NO_ID });
    } else {
      this.progressRetry = setTimeout(() => this.answerProgress(), PROGRESS_RETRY_MS);
    }
  }

  private notifyProgress(): void {
    // A client that is still reading earlier responses gets the next notification.
    if (this.outbox.isFull) return;
    for (const watch of this.watches.values()) {
      if (watch.wantsProgress && watch.isQuiet && this.isCurrent(watch)) {
        this.outbox.send({ header: this.shared.context.header(), watch_id: watch.id });
      }
      watch.isQuiet = true;
    }
  }
}

const eventMessages = /* @__PURE__ */ new WeakMap<Change, MessageInit<'Event'>>();

/** Watches share their changes, and must share the messages too: one takes ten times its encoded size in memory. */
function sharedEventMessage(change: Change): MessageInit<'Event'> {
  const known = eventMessages.get(change);
  if (known !== undefined) return known;
  const message = eventMessage(change);
  eventMessages.set(change, message);
  return message;
}

/** The keys are copied, because the watch outlives the buffer that they were read from. */
const watchRequestOf = (message: Message<'WatchCreateRequest'>): WatchRequest => ({
  key: message.key.length === 0 ? ZERO_BYTE : message.key.slice(),
  end: message.range_end.slice(),
  fromRevision: message.start_revision === 0 ? undefined : Math.max(1, message.start_revision),
  previous: message.prev_kv,
  noPuts: message.filters.includes(NOPUT),
  noDeletes: message.filters.includes(NODELETE),
});

const isEmptyRange = (range: WatchRequest): boolean =>
  !isSingleKey(range) && !isOpenEnded(range) && compareBytes(range.key, range.end!) >= 0;

/** Splits events into lists that stay below a size, except that an event is never split. */
function fragmentsOf(events: readonly MessageInit<'Event'>[], maxBytes: number): MessageInit<'Event'>[][] {
  const fragments: MessageInit<'Event'>[][] = [];
  let bytes = Number.POSITIVE_INFINITY;
  for (const event of events) {
    const size = sizeOf('WatchResponse', { events: [event] });
    if (bytes + size > maxBytes) {
      fragments.push([]);
      bytes = 0;
    }
    fragments.at(-1)!.push(event);
    bytes += size;
  }
  return fragments;
}
