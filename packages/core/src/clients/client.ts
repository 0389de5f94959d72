/**
 * A client of a cluster. It finds the node that leads, and repeats requests that got no answer. Commands go under a
 * session, so each is applied once, however often it was sent.
 *
 *     propose ──► session's next command ──► the node that led last ──► answered
 *                          ▲                          │ elsewhere, later, lost, silent
 *                          └──── the same bytes ◄──── pause, next node
 */
import { isDecodeError, type OptionNames, outOfRange, requireOptions, resolveOptions, wrongType } from '@dsys/codec';
import { checkSignal } from '../driver/admission.js';
import { type Clock, systemClock } from '../driver/clock.js';
import { optionsOrIndex, warnOfUnknownOptions } from '../options-or-index.js';
import { ClientSession } from '../sessions/client-session.js';
import { encodeCommand } from '../sessions/commands.js';
import { decodeResult, type SessionResult } from '../sessions/results.js';
import { type ClientCredentials, fetchTransport, tlsTransport } from './http.js';
import { Nodes } from './nodes.js';
import { type AttemptResult, type ClientTransport, customTransport, type Line } from './transport.js';
import { decodeReply, encodeRequest, type Reply, type WireRequest } from './wire-format.js';

/** How a client is opened. */
export interface ClientOptions {
  /** Where clients reach each node: id to URL. Over `line` the URLs are not looked at. */
  readonly nodes: Readonly<Record<string, string>>;
  /** The client's certificate, for nodes that serve clients over mutual TLS. */
  readonly tls?: ClientCredentials;
  /** Another way to the nodes: `rpcTransport(requestReply(…))`. Default: HTTP to their URLs. */
  readonly transport?: ClientTransport | Line;
  /** How long the client tries a request, in milliseconds. Default 10,000. */
  readonly timeoutMs?: number;
  /** How long the client waits for one node before it asks another, in milliseconds. Default 2,000. */
  readonly attemptTimeoutMs?: number;
  /** Default: the runtime's. */
  readonly clock?: Clock;
  /** @deprecated Use `transport`. */
  readonly line?: Line;
  /** @deprecated Use `timeoutMs`. */
  readonly tryMs?: number;
  /** @deprecated Use `attemptTimeoutMs`. */
  readonly patienceMs?: number;
}

/** The outcome of a command. */
export type ProposeResult =
  /** The command was applied once; `answer` is the state machine's result. */
  | { readonly outcome: 'applied'; readonly answer: Uint8Array }
  /** The command was not applied, and never will be. */
  | { readonly outcome: 'failed'; readonly reason: string }
  /** The client has no sure answer: the command was applied once, or will be, or never. */
  | { readonly outcome: 'unknown'; readonly reason: string };

/** The outcome of a query. A query changes nothing, so it can be asked again. */
export type QueryResult =
  | { readonly outcome: 'answered'; readonly answer: Uint8Array }
  | { readonly outcome: 'failed'; readonly reason: string };

/** How one request goes. */
export interface RequestOptions {
  /** Gives the request up before its time. */
  readonly signal?: AbortSignal;
}

/** A session of this client, and the last number that it gave. */
interface Opened {
  readonly session: ClientSession;
  lastSequence: number;
}

/** Null: no node has opened a session in time. */
type Opening = Promise<Opened | Failed | null>;

/** A command with its place in a session. */
interface Command {
  readonly opening: Opening;
  readonly session: ClientSession;
  readonly sequence: number;
  readonly bytes: Uint8Array;
}

type Failed = Extract<ProposeResult, { outcome: 'failed' }>;

/** The nodes have not applied the command, and another number or another session may help. */
interface Renumber {
  readonly outcome: 'renumber';
  readonly reason: 'session-expired' | 'too-many-unanswered';
}

/** A node's reply to one attempt, or why there was none. */
type Attempt = Reply | Exclude<AttemptResult, { type: 'reply' }>;

/** Most commands of a session that wait for an answer. By default the nodes remember a few more answers than this. */
const WINDOW = 1000;

/**
 * A session's first command gets one of so many numbers, which take 7 bytes. After a restore two clients may have one
 * session; their windows then overlap once in 2^37 times.
 */
const FIRST_SEQUENCES = 2 ** 48;

const OPTION_NAMES: OptionNames<ClientOptions> = {
  nodes: true,
  tls: true,
  transport: true,
  timeoutMs: true,
  attemptTimeoutMs: true,
  clock: true,
  line: 'transport',
  tryMs: 'timeoutMs',
  patienceMs: 'attemptTimeoutMs',
};

/** Opens a client. Nothing is sent before the first request. Throws `TypeError` or `RangeError` naming a bad option. */
export function openClient(options: ClientOptions): Client {
  return new Client(requireOptions(options));
}

/** Use `openClient`. */
export class Client {
  private readonly nodes: Nodes;
  private readonly transport: ClientTransport;
  private readonly clock: Clock;
  private readonly timeoutMs: number;
  private readonly attemptTimeoutMs: number;
  private session: Opening | null = null;
  /** Why the last attempt to open a session failed. */
  private openFailure = '';
  /** Requests that wait for room in the session. */
  private readonly waiting = new Set<() => void>();
  /** Ends each request that is under way. */
  private readonly requests = new Set<() => void>();
  private isClosed = false;

  constructor(options: ClientOptions) {
    const resolved = resolveOptions('openClient', options, OPTION_NAMES, {
      suggestions: { endpoints: 'nodes', urls: 'nodes' },
    });
    const { nodes, tls, timeoutMs = 10_000, attemptTimeoutMs = 2_000, clock = systemClock() } = resolved;
    for (const [name, alias, value] of [
      ['timeoutMs', 'tryMs', timeoutMs],
      ['attemptTimeoutMs', 'patienceMs', attemptTimeoutMs],
    ] as const)
      if (!(value > 0))
        throw Object.assign(outOfRange(name, 'more than 0 ms', value), {
          option: options[alias] === undefined ? name : alias,
        });
    const custom = customTransport(options);
    if (typeof clock?.wakeAfter !== 'function') throw wrongType('clock', 'a clock', clock);
    this.transport = custom ?? (tls === undefined ? fetchTransport() : tlsTransport(tls));
    this.nodes = new Nodes(nodes, this.transport.isAuthenticated);
    if (resolved.transport === undefined)
      checkUrls(nodes, tls === undefined ? /^https?:\/\/[^/]/i : /^https:\/\/[^/]/i);
    this.timeoutMs = timeoutMs;
    this.attemptTimeoutMs = attemptTimeoutMs;
    this.clock = clock;
  }

  /** Has this command applied once. Needs `withSessions` round the nodes' state machines. */
  async propose(payload: Uint8Array, options: RequestOptions = {}): Promise<ProposeResult> {
    if (!(payload instanceof Uint8Array)) throw wrongType('payload', 'a Uint8Array', payload);
    const { signal } = optionsOrIndex(options);
    warnOfUnknownOptions('Client', options, { signal: true });
    checkSignal(signal ?? undefined);
    return this.request(signal, async (over) => {
      for (let tries = 0; ; tries++) {
        const command = await this.nextCommand(payload, over);
        if ('outcome' in command) return command;
        const result = await this.repeat(command.bytes, over);
        // Answered or given up, the command is not sent again, and the nodes may forget its answer.
        command.session.answered(command.sequence);
        this.wakeNext();
        if (result.outcome !== 'renumber') return result;
        if (result.reason === 'session-expired' && this.session === command.opening) this.session = null;
        if (!(await this.maybeAgain(tries, over))) return { outcome: 'failed', reason: result.reason };
      }
    });
  }

  /** Asks the state machine a query. The answer reflects every command that was applied before. */
  async read(query: Uint8Array, options: RequestOptions = {}): Promise<QueryResult> {
    if (!(query instanceof Uint8Array)) throw wrongType('query', 'a Uint8Array', query);
    const { signal } = optionsOrIndex(options);
    warnOfUnknownOptions('Client', options, { signal: true });
    checkSignal(signal ?? undefined);
    return this.request(signal, async (over) => {
      for (let tries = 0; ; tries++) {
        const attempt = await this.attempt({ type: 'read', bytes: query }, over);
        if (attempt.type === 'answered') return { outcome: 'answered', answer: attempt.bytes };
        if (attempt.type === 'refused' || !(await this.maybeAgain(tries, over)))
          return { outcome: 'failed', reason: reasonOf(attempt) };
      }
    });
  }

  /** Closes the client. Requests that are under way resolve at once, with `unknown` or `failed`. */
  close(): void {
    this.isClosed = true;
    for (const end of this.requests) end();
    this.transport.close?.();
  }

  /** Runs one request. `over` aborts with the caller's signal, when the client is closed, and after `timeoutMs`. */
  private async request<T>(signal: AbortSignal | undefined, run: (over: AbortSignal) => Promise<T>): Promise<T> {
    const ending = new AbortController();
    // The caller's own reason may be anything, and lines expect an error.
    const end = (): void => ending.abort(new Error(GIVEN_UP));
    const cancel = this.clock.wakeAfter(this.timeoutMs, () => ending.abort(new Error('no node answered in time')));
    this.requests.add(end);
    signal?.addEventListener('abort', end);
    if (signal?.aborted || this.isClosed) end();
    try {
      return await run(ending.signal);
    } finally {
      cancel();
      this.requests.delete(end);
      signal?.removeEventListener('abort', end);
    }
  }

  /** Proposes the same bytes until their outcome is known, or time is up. */
  private async repeat(command: Uint8Array, over: AbortSignal): Promise<ProposeResult | Renumber> {
    let mayHaveHappened = false;
    for (let tries = 0; ; tries++) {
      const attempt = await this.attempt({ type: 'propose', bytes: command }, over);
      let reason = reasonOf(attempt);
      if (attempt.type === 'answered') {
        const result = resultIn(attempt.bytes);
        if (result.outcome === 'applied') return { outcome: 'applied', answer: result.result };
        // This client acknowledges no command that it still repeats: another one has taken its session over.
        reason = result.outcome === 'acknowledged' ? 'session-expired' : result.outcome;
        if (!mayHaveHappened && (reason === 'session-expired' || reason === 'too-many-unanswered'))
          return { outcome: 'renumber', reason };
        if (reason !== 'too-many-unanswered') return { outcome: 'unknown', reason };
      }
      mayHaveHappened ||= attempt.type === 'unknown' || attempt.type === 'lost';
      if (attempt.type === 'refused' || !(await this.maybeAgain(tries, over)))
        return { outcome: mayHaveHappened ? 'unknown' : 'failed', reason };
    }
  }

  /** Numbers the command in the session that all requests share, once that has room. */
  private async nextCommand(payload: Uint8Array, over: AbortSignal): Promise<Command | Failed> {
    try {
      while (!over.aborted) {
        const opening = (this.session ??= this.openSession());
        const opened = await unless(over, opening);
        if (opened === null) continue;
        if ('outcome' in opened) return opened;
        const { session, lastSequence } = opened;
        if (lastSequence - session.firstUnanswered < WINDOW) {
          // The command gets its number in the turn in which the window was checked, so each waiting request counts
          // those before it.
          const command = session.command(payload);
          opened.lastSequence = command.sequence;
          return { opening, session, ...command };
        }
        let wake = (): void => undefined;
        await unless(over, new Promise<void>((resolve) => this.waiting.add((wake = resolve))));
        this.waiting.delete(wake);
      }
      return { outcome: 'failed', reason: this.openFailure || GIVEN_UP };
    } finally {
      this.wakeNext();
    }
  }

  /**
   * Opens a session for all requests; no request ends it for the others. A failed opening is forgotten, and the next
   * request tries anew.
   */
  private openSession(): Opening {
    const opening = this.request(undefined, (over) => this.openNew(over));
    const forget = (): void => {
      if (this.session === opening) this.session = null;
    };
    // This callback comes first, so it runs before the requests that wait for the session look again.
    opening.then((opened) => (opened === null || 'outcome' in opened) && forget(), forget);
    return opening;
  }

  private async openNew(over: AbortSignal): Promise<Opened | Failed | null> {
    const bytes = encodeCommand({ type: 'open' });
    for (let tries = 0; ; tries++) {
      const attempt = await this.attempt({ type: 'propose', bytes }, over);
      if (attempt.type === 'answered') {
        const result = resultIn(attempt.bytes);
        if (result.outcome !== 'opened')
          throw new Error(`a session was to be opened, and the answer was ${result.outcome}`);
        this.openFailure = '';
        const firstSequence = 1 + Math.floor(Math.random() * FIRST_SEQUENCES);
        return { session: new ClientSession(result.session, { firstSequence }), lastSequence: firstSequence - 1 };
      }
      this.openFailure = reasonOf(attempt);
      if (attempt.type === 'refused') return { outcome: 'failed', reason: attempt.reason };
      if (!(await this.maybeAgain(tries, over))) return null;
    }
  }

  /** Asks the node that led last, once, and learns from its answer which is next. */
  private async attempt(question: WireRequest, over: AbortSignal): Promise<Attempt> {
    const { id, url } = this.nodes.next();
    const heard = await this.ask(id, url, encodeRequest(question), over);
    if (heard.type !== 'reply') {
      this.nodes.failed(id);
      return heard;
    }
    let reply: Reply;
    try {
      reply = decodeReply(heard.bytes);
    } catch (error) {
      if (!isDecodeError(error)) throw error;
      this.nodes.failed(id);
      return { type: 'lost', reason: `${id} gave no answer that this release reads: ${error.message}` };
    }
    if (reply.type === 'elsewhere') this.nodes.sentTo(id, reply);
    return reply;
  }

  private async ask(id: string, url: string, question: Uint8Array, over: AbortSignal): Promise<AttemptResult> {
    if (over.aborted) return { type: 'unsent', reason: GIVEN_UP };
    const asking = new AbortController();
    const giveUp = (): void => asking.abort(over.reason);
    const cancel = this.clock.wakeAfter(this.attemptTimeoutMs, () =>
      asking.abort(new Error(`${id} gave no answer in time`)),
    );
    over.addEventListener('abort', giveUp);
    try {
      return await this.transport.request(id, url, question, asking.signal);
    } finally {
      cancel();
      over.removeEventListener('abort', giveUp);
    }
  }

  /**
   * Waits before the next attempt, longer each time, and not at all where a node has named the leader. False when time
   * is up.
   */
  private async maybeAgain(tries: number, over: AbortSignal): Promise<boolean> {
    if (!over.aborted && !this.nodes.takeHint()) {
      // Half of the pause is random, so that clients that failed together don't come back together.
      const pauseMs = 20 * 2 ** Math.min(tries, 5) * (0.5 + Math.random() / 2);
      let cancel = (): void => undefined;
      await unless(over, new Promise<void>((resolve) => (cancel = this.clock.wakeAfter(pauseMs, resolve))));
      cancel();
    }
    return !over.aborted;
  }

  /** Each request that gets its number wakes the next one, until there is no room: to wake all at each answer is quadratic. */
  private wakeNext(): void {
    for (const wake of this.waiting) {
      this.waiting.delete(wake);
      return wake();
    }
  }
}

const GIVEN_UP = 'given up';

/** Resolves to the promise's value, or to null as soon as the signal aborts. */
function unless<T>(over: AbortSignal, promise: Promise<T>): Promise<T | null> {
  return new Promise((resolve, reject) => {
    const onAbort = (): void => resolve(null);
    const stopListening = (): void => over.removeEventListener('abort', onAbort);
    over.addEventListener('abort', onAbort);
    void promise.then(resolve, reject).then(stopListening);
  });
}

function checkUrls(nodes: ClientOptions['nodes'], pattern: RegExp): void {
  for (const [id, url] of Object.entries(nodes))
    if (!pattern.test(url) || !isUrl(url))
      throw outOfRange(`nodes.${id}`, `a URL such as http${pattern.test('http://x') ? '' : 's'}://host:8001/`, url);
}

/** Whether the runtime can read the URL. An older browser does not tell before the first request. */
function isUrl(url: string): boolean {
  const { URL } = globalThis as unknown as { readonly URL: { canParse?(url: string): boolean } };
  return URL.canParse?.(url) ?? true;
}

/** Throws where a node's state machine is not `withSessions`: its answers are bytes of another kind. */
function resultIn(bytes: Uint8Array): SessionResult {
  try {
    return decodeResult(bytes);
  } catch (error) {
    if (!isDecodeError(error)) throw error;
    throw new Error('the answer is none of a session: put withSessions round the state machine on all nodes');
  }
}

function reasonOf(attempt: Attempt): string {
  if (attempt.type === 'elsewhere')
    return attempt.leader === null ? 'no node leads' : `${attempt.leader} leads, and is out of reach`;
  return 'reason' in attempt ? attempt.reason : attempt.type;
}
