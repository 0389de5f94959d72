/**
 * A client of a PBFT cluster. It believes no single replica:
 *
 *     propose ──► signed request ──► the primary and f others ──► f + 1 equal results ──► answer
 *                                        │ slow, busy, or they differ
 *                                        └──► all others too, which see to it that the request is ordered
 */
import { type OptionNames, outOfRange, resolveOptions, wrongType } from '@dsys/codec';
import type { Proposed, RequestOptions } from '@dsys/core/clients';
import { type Clock, systemClock } from '@dsys/core/driver';
import { type NodeId, type RequestReply, requestReply, type WatchedTransport } from '@dsys/transport';
import { type Cluster, checkCluster, type PbftCluster, primaryOf } from '../cluster.js';
import { encodeRequest } from '../codec/messages.js';
import { SigningKey } from '../keys/index.js';
import type { Request } from '../message.js';
import { withCallerNames } from '../option-checks.js';
import { decodeOutcome } from '../reply-cache/results.js';
import { requestText } from '../statement.js';
import { Ending } from './cancellation.js';
import { lastTimestampIn, medianReply, PROBE_TIMESTAMP } from './probe.js';
import { Tally } from './tally.js';
import { Timestamps } from './timestamps.js';
import { decodeReply, type Reply } from './wire-format.js';

/** How a client is opened. */
export interface PbftClientOptions {
  /** The same as on the replicas. */
  readonly cluster: PbftCluster;
  /** The client's secret key, as `SigningKey.from` takes it. Give each process its own key; a brief overlap is safe. */
  readonly key: SigningKey | Uint8Array | string;
  /** Leads to the replicas' doors, and is closed with the client: `openWebSocket({ ...clientCredentials(cluster, key), peers })`. */
  readonly transport: WatchedTransport;
  /** How long the first replicas have until all are asked, in milliseconds. Default 500. */
  readonly broadcastAfterMs?: number;
  /** How long the client tries a request, in milliseconds. Default 30,000. */
  readonly timeoutMs?: number;
  /** Default: the runtime's. */
  readonly clock?: Clock;
  /** @deprecated Use `broadcastAfterMs`. */
  readonly patienceMs?: number;
  /** @deprecated Use `timeoutMs`. */
  readonly tryMs?: number;
}

const OPTION_NAMES: OptionNames<PbftClientOptions> = {
  cluster: true,
  key: true,
  transport: true,
  broadcastAfterMs: true,
  timeoutMs: true,
  clock: true,
  patienceMs: 'broadcastAfterMs',
  tryMs: 'timeoutMs',
};

const SUGGESTIONS: Readonly<Record<string, string>> = { attemptTimeoutMs: 'broadcastAfterMs', privateKey: 'key' };

/** A replica that is connected and gives no answer for so long is asked again. */
const SILENT_MS = 8_000;
const NEVER: Promise<null> = new Promise(() => undefined);

const NO_AGREEMENT: Proposed = { outcome: 'unknown', reason: 'too few replicas gave the same answer in time' };
const NOT_SENT: Proposed = { outcome: 'failed', reason: 'given up before it was sent' };

/** A probe in flight. All requests that wait for the last timestamp share it. */
interface Probe {
  readonly reply: Promise<Reply | null>;
  readonly over: Ending;
  waiting: number;
}

/** Sends operations to a cluster, and finds out their results. */
export class PbftClient {
  /** The name by which the replicas know this client. */
  readonly name: string;
  private readonly cluster: Cluster;
  private readonly key: SigningKey;
  private readonly transport: WatchedTransport;
  private readonly calls: RequestReply;
  private readonly clock: Clock;
  private readonly broadcastAfterMs: number;
  private readonly timeoutMs: number;
  private readonly timestamps: Timestamps;
  /** The view in which each replica says that it is. */
  private readonly views = new Map<NodeId, number>();
  /** Ends each request that is under way. */
  private readonly ends = new Set<() => void>();
  /** Asks again at once, since a replica can be reached now. */
  private readonly onUp = new Map<NodeId, Set<() => void>>();
  private isClosed = false;
  private knowsLastTimestamp = false;
  private probe: Probe | null = null;

  /** Begins to connect. Throws `BadKey`, and `RangeError` or `TypeError` naming a bad option. */
  static open(options: PbftClientOptions): PbftClient {
    const resolved = resolveOptions('PbftClient.open', options, OPTION_NAMES, { suggestions: SUGGESTIONS });
    return withCallerNames(options, OPTION_NAMES, () => new PbftClient(resolved));
  }

  private constructor(options: PbftClientOptions) {
    const { transport, broadcastAfterMs = 500, timeoutMs = 30_000, clock = systemClock(), key } = options;
    for (const [option, value] of Object.entries({ broadcastAfterMs, timeoutMs }))
      if (!(value > 0)) throw outOfRange(option, 'more than 0 ms', value);
    if (typeof clock?.wakeAfter !== 'function') throw wrongType('clock', 'a clock', clock);
    if (typeof transport?.on !== 'function') throw wrongType('transport', 'a transport with events', transport);
    this.cluster = checkCluster(options.cluster);
    this.key = key instanceof SigningKey ? key : SigningKey.from(key);
    this.name = transport.self;
    this.broadcastAfterMs = broadcastAfterMs;
    this.timeoutMs = timeoutMs;
    this.clock = clock;
    this.timestamps = new Timestamps(clock.wallNow?.() ?? Date.now());
    this.transport = transport;
    const boot = Math.floor(Math.random() * Number.MAX_SAFE_INTEGER);
    this.calls = requestReply(this.transport, { boot, watch: this.transport, maxOutstanding: 2 ** 16 });
    this.transport.on('up', ({ peer }) => {
      for (const askAgain of [...(this.onUp.get(peer) ?? [])]) askAgain();
    });
  }

  /**
   * Submits an operation, which is executed at most once, and resolves with the result that f + 1 replicas agree on.
   * After `failed`, the operation was not executed and never will be. After `unknown`, it may have been executed, or may
   * be executed later. Rejects only on misuse.
   */
  async propose(operation: Uint8Array, options: RequestOptions = {}): Promise<Proposed> {
    const { signal } = resolveOptions('PbftClient.propose', options, { signal: true });
    if (!(operation instanceof Uint8Array)) throw wrongType('operation', 'a Uint8Array', operation);
    const { requestBytes } = this.cluster;
    if (operation.length > requestBytes)
      return {
        outcome: 'failed',
        reason: `an operation has at most ${requestBytes} bytes, and this one ${operation.length}`,
      };
    const over = new Ending();
    const end = () => over.end();
    const cancel = this.clock.wakeAfter(this.timeoutMs, end);
    signal?.addEventListener('abort', end);
    this.ends.add(end);
    if (signal?.aborted || this.isClosed) end();
    try {
      return await this.order(operation, over);
    } finally {
      end(); // replicas that have not answered need not
      cancel();
      signal?.removeEventListener('abort', end);
      this.ends.delete(end);
    }
  }

  /** Closes the connections. Requests that are under way resolve with `unknown`. */
  async close(): Promise<void> {
    this.isClosed = true;
    for (const end of this.ends) end();
    await this.calls.close();
    await this.transport.close();
    this.timestamps.close();
  }

  /** As `close()`, for `await using`. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close();
  }

  private async order(operation: Uint8Array, over: Ending): Promise<Proposed> {
    if (over.isOver) return NOT_SENT;
    if (!this.knowsLastTimestamp) {
      const reply = await this.awaitProbe(over);
      if (reply === null) return NO_AGREEMENT;
      // The operation has not been signed, so no replica can execute it later.
      if (reply.type !== 'result') return { outcome: 'failed', reason: reply.reason };
    }
    for (;;) {
      const timestamp = await this.timestamps.next(over.signal);
      if (timestamp === null) return NOT_SENT;
      try {
        const reply = await this.agree(this.signed(operation, timestamp), over);
        if (reply === null) return NO_AGREEMENT;
        // Another replica may hold the signed request, and can have it ordered once the others accept the key.
        if (reply.type !== 'result')
          return { outcome: 'unknown', reason: `replicas rejected it (${reply.reason}), but it may still be executed` };
        const decoded = decodeOutcome(reply.bytes);
        if (decoded.outcome === 'executed') return { outcome: 'applied', answer: decoded.result };
        if (decoded.outcome === 'forgotten')
          return { outcome: 'unknown', reason: 'it was executed, and its result is not kept any more' };
        if (decoded.outcome === 'reused' || this.timestamps.isForeign(decoded.last))
          this.timestamps.skipPast(decoded.last, Math.random());
        // The request may have been executed and then evicted from the reply cache, so it must not be signed again.
        if (decoded.outcome === 'passed-over')
          return {
            outcome: 'unknown',
            reason: 'replicas no longer know whether it was executed; another process may be using this key',
          };
        // A different operation holds this timestamp, which proves that ours never ran. Retry with a new timestamp.
      } finally {
        this.timestamps.done(timestamp);
      }
    }
  }

  /** Resolves with the reply to the shared probe, or with null once `over`. The probe ends with its last waiter. */
  private awaitProbe(over: Ending): Promise<Reply | null> {
    this.probe ??= this.startProbe();
    const { probe } = this;
    probe.waiting++;
    return new Promise<Reply | null>((resolve, reject) => {
      over.add(() => resolve(null));
      probe.reply.then(resolve, reject);
    }).finally(() => {
      if (--probe.waiting > 0) return;
      probe.over.end();
      this.probe = null;
    });
  }

  private startProbe(): Probe {
    const { f, requestBytes } = this.cluster;
    const over = new Ending();
    // The nonce keeps a lagging replica from replying with the result of an earlier probe.
    const nonce = Uint8Array.from({ length: Math.min(8, requestBytes) }, () => Math.random() * 256);
    const reply = this.agree(this.signed(nonce, PROBE_TIMESTAMP), over, (all) => medianReply(all, f)).then((agreed) => {
      const last = agreed === null ? null : lastTimestampIn(agreed);
      if (last !== null) {
        this.timestamps.skipPast(last, Math.random());
        this.knowsLastTimestamp = true;
      }
      return agreed;
    });
    return { reply, over, waiting: 0 };
  }

  private signed(operation: Uint8Array, timestamp: number): Uint8Array {
    const request: Omit<Request, 'signature'> = { client: this.name, timestamp, operation };
    return encodeRequest({ ...request, signature: this.key.sign(requestText(this.cluster, request)) });
  }

  /**
   * Resolves with the reply that f + 1 replicas agree on, or else with the one that `choose` picks from the replies so
   * far. Resolves with null on timeout, or if all replicas have replied without agreement.
   */
  private agree(
    request: Uint8Array,
    over: Ending,
    choose?: (replies: readonly Reply[]) => Reply | null,
  ): Promise<Reply | null> {
    const { ids, f } = this.cluster;
    return new Promise((resolve) => {
      const tally = new Tally(f + 1);
      const finish = (reply: Reply | null) => {
        cancel();
        over.delete(giveUp);
        resolve(reply);
      };
      const giveUp = () => finish(null);
      const ask = async (id: NodeId) => {
        const reply = await this.ask(id, request, over);
        if (reply === null) return;
        const agreed = tally.add(id, reply) ?? choose?.(tally.all) ?? null;
        if (agreed !== null) return finish(agreed);
        if (tally.count === ids.length) return finish(null);
        if (tally.count > f) askOthers();
      };
      const first = primaryOf(this.cluster, this.view());
      const inTurn = [...ids.slice(first), ...ids.slice(0, first)];
      const others = inTurn.slice(f + 1);
      const askOthers = () => {
        for (const id of others.splice(0)) void ask(id);
      };
      const cancel = this.clock.wakeAfter(this.broadcastAfterMs, askOthers);
      over.add(giveUp);
      if (over.isOver) return giveUp();
      for (const id of inTurn.slice(0, f + 1)) void ask(id);
    });
  }

  /** Asks one replica until it has an answer. Null once `over`. */
  private async ask(id: NodeId, request: Uint8Array, over: Ending): Promise<Reply | null> {
    for (let tries = 0; !over.isOver; tries++) {
      const answer = this.calls
        .request(id, request, { signal: over.signal })
        .then(decodeReply)
        .catch(() => null);
      // A frame that finds no connection is lost without a word, so the request is sent again when there is one.
      const reply = await this.unless(id, SILENT_MS, over, answer);
      if (reply !== null) this.views.set(id, reply.view);
      if (reply !== null && reply.type !== 'later') return reply;
      await this.unless(id, 50 * 2 ** Math.min(tries, 4), over, NEVER);
    }
    return null;
  }

  /** The answer; or null after this time, when the replica can be reached anew, and once `over`. */
  private unless(id: NodeId, ms: number, over: Ending, answer: Promise<Reply | null>): Promise<Reply | null> {
    return new Promise((resolve) => {
      const waiting = this.onUp.get(id) ?? new Set();
      this.onUp.set(id, waiting);
      const end = (reply: Reply | null = null) => {
        cancel();
        waiting.delete(askAgain);
        over.delete(askAgain);
        resolve(reply);
      };
      const askAgain = () => end();
      const cancel = this.clock.wakeAfter(ms, askAgain);
      waiting.add(askAgain);
      over.add(askAgain);
      if (over.isOver) end();
      void answer.then(end);
    });
  }

  /** The view that an honest replica has reached: f + 1 say so, or a later one. */
  private view(): number {
    return [...this.views.values()].sort((a, b) => b - a)[this.cluster.f] ?? 0;
  }
}
