/**
 * A client of a store on other machines. It asks the node that answered last, and another one where that is silent. A write that
 * may have come to a node is not repeated: it would stand beside itself, and a counter would count it twice.
 */
import { isDecodeError, type OptionNames, outOfRange, wrongType } from '@dsys/codec';
import {
  type ClientCredentials,
  decodeReply,
  encodeQuestion,
  type Line,
  lineOverHttp,
  type Reply,
} from '@dsys/core/clients';
import { type Clock, systemClock } from '@dsys/core/driver';
import { checkText } from '../check-text.js';
import { MAX_COPIES, MAX_KEY_BYTES } from '../codec/limits.js';
import {
  counterOf,
  type Found,
  mapOf,
  type Parts,
  type QuorumCounter,
  type QuorumMap,
  type QuorumSet,
  setOf,
} from '../driver/crdt-handles.js';
import {
  GET_OPTION_NAMES,
  type GetOptions,
  type GetResult,
  type PutOptions,
  type PutResult,
  WRITE_OPTION_NAMES,
} from '../driver/requests.js';
import { withOptions } from '../option-names.js';
import type { CrdtType } from '../prefix-config.js';
import {
  type ClientWords,
  decodeNodes,
  NODES_QUESTION,
  type StoreAnswer,
  type StoreRequest,
  WORDS,
} from './wire-format.js';

/** How a client is opened. */
export interface StoreClientOptions {
  /**
   * Where clients reach some of the nodes: id to URL. Over `line` the URLs are not looked at. Over TLS the client learns of nodes that
   * join, where `changeMembers` was given their `url`.
   */
  readonly nodes: Readonly<Record<string, string>>;
  /** The client's certificate, for nodes that serve clients over mutual TLS. */
  readonly tls?: ClientCredentials;
  /** Another way to the nodes, such as `lineOver(requestReply(…))`. Default: HTTP to their URLs. */
  readonly line?: Line;
  /** How long the client tries a request, in ms. Default 10,000. */
  readonly timeoutMs?: number;
  /** @deprecated Use `timeoutMs`. */
  readonly tryMs?: number;
  /** How long the client waits for one node, in ms: more than the nodes' own `requestTimeoutMs`. Default 4,000. */
  readonly attemptTimeoutMs?: number;
  /** @deprecated Use `attemptTimeoutMs`. */
  readonly patienceMs?: number;
  /** Default: the runtime's. */
  readonly clock?: Clock;
}

/** The nodes have refused the request, and always will: for a key of another rule, say. */
export class RequestRefused extends Error {
  override readonly name: string = 'RequestRefused';
  readonly code = 'request-refused';
}

/** The same calls as those of a `QuorumNode`. They reject on misuse, and with `RequestRefused`. */
export interface StoreClient {
  /** Reads a key: several values, where writes did not know of each other. */
  get(key: string, options?: GetOptions): Promise<GetResult>;
  /** `timeMs` is the time of the node that is asked. */
  put(key: string, value: Uint8Array, options?: Omit<PutOptions, 'timestampMs' | 'timeMs'>): Promise<PutResult>;
  /** Deletes a key, as `put` would write it: with the context of a read, or nothing is deleted that others have written. */
  delete(key: string, options?: Omit<PutOptions, 'timestampMs' | 'timeMs'>): Promise<PutResult>;
  /** The counter under this key, in a range of the rule `counter`. */
  getCounter(key: string): QuorumCounter;
  /** The set under this key, in a range of the rule `set`. */
  getSet(key: string): QuorumSet;
  /** The map under this key, in a range of the rule `map`. */
  getMap(key: string): QuorumMap;
  /** @deprecated Use {@link StoreClient.getCounter}. */
  counterAt(key: string): QuorumCounter;
  /** @deprecated Use {@link StoreClient.getSet}. */
  setAt(key: string): QuorumSet;
  /** @deprecated Use {@link StoreClient.getMap}. */
  mapAt(key: string): QuorumMap;
  /** Ends all requests. Writes under way may be answered `unknown`. */
  close(): void;
}

/** How often a client asks for the store's nodes. */
const LEARN_MS = 60_000;

type Unanswered = { readonly outcome: 'unavailable' | 'unknown' };

/** Opens a client. Nothing is sent before the first request. Throws `TypeError` or `RangeError` naming a bad option. */
export function openStore(options: StoreClientOptions): StoreClient {
  return withOptions('openStore', options, OPTION_NAMES, (resolved) => openStoreIn(WORDS, resolved));
}

const OPTION_NAMES: OptionNames<StoreClientOptions> = {
  nodes: true,
  tls: true,
  line: true,
  timeoutMs: true,
  tryMs: 'timeoutMs',
  attemptTimeoutMs: true,
  patienceMs: 'attemptTimeoutMs',
  clock: true,
};

/** The same in a release that reads and writes these words. */
export function openStoreIn(words: ClientWords, options: StoreClientOptions): StoreClient {
  const {
    nodes,
    tls,
    line = lineOverHttp(tls),
    timeoutMs = 10_000,
    attemptTimeoutMs = 4_000,
    clock = systemClock(),
  } = options;
  for (const [option, value] of Object.entries({ timeoutMs, attemptTimeoutMs }))
    if (!(value > 0)) throw outOfRange(option, 'more than 0 ms', value);
  if (typeof line?.ask !== 'function') throw wrongType('line', 'an object with ask', line);
  if (typeof nodes !== 'object' || nodes === null) throw wrongType('nodes', 'an object of ids and URLs', nodes);
  let places = Object.entries(nodes);
  if (places.length === 0) throw outOfRange('nodes', 'one node or more', 0);
  const scheme = tls === undefined ? /^https?:\/\/[^/]/iu : /^https:\/\/[^/]/iu;
  for (const [id, url] of places) {
    if (typeof url !== 'string') throw wrongType(`nodes.${id}`, 'a URL', url);
    if (options.line === undefined && !(scheme.test(url) && isUrl(url)))
      throw outOfRange(`nodes.${id}`, tls === undefined ? 'an http or https URL' : 'an https URL', url);
  }
  const closing = new AbortController();
  /** Ends each request that is under way. The runtime warns of a leak where more than ten listen to one signal. */
  const requests = new Set<() => void>();
  /** The versions that nodes have last said they read. */
  const versions = new Map<string, number>();
  let favourite = 0;
  let learnAt = line.isAuthenticated ? 0 : Number.POSITIVE_INFINITY;

  /**
   * Asks the node that has answered which nodes the store has now: one day those that the client was given may all be gone. It follows
   * the URLs of nodes alone that have proved who they are.
   */
  async function maybeLearn(): Promise<void> {
    if (clock.now() < learnAt) return;
    learnAt = clock.now() + LEARN_MS;
    const reply = await askOne(encodeQuestion({ type: 'propose', bytes: NODES_QUESTION }), closing.signal);
    if (reply.type !== 'answered') return;
    const [last] = places[favourite]!;
    const learned = decodeNodes(reply.bytes).flatMap(({ id, url }): [string, string][] => {
      const isUsable = url !== null && (options.line !== undefined || scheme.test(url));
      const known = isUsable ? url : nodes[id];
      return known === undefined ? [] : [[id, known]];
    });
    if (learned.length === 0) return;
    places = learned;
    favourite = Math.max(
      0,
      places.findIndex(([id]) => id === last),
    );
  }

  /** Asks one node, for as long as it may take. */
  async function askOne(question: Uint8Array, over: AbortSignal): Promise<Reply | { type: 'unsent' | 'lost' }> {
    const [id, url] = places[favourite]!;
    const asking = new AbortController();
    const giveUp = () => asking.abort(new Error(`${id} gave no answer in time`));
    const cancel = clock.wakeAfter(attemptTimeoutMs, giveUp);
    over.addEventListener('abort', giveUp);
    try {
      if (over.aborted) return { type: 'unsent' };
      const heard = await line.ask(id, url, question, asking.signal);
      return heard.type === 'reply' ? decodeReply(heard.bytes) : heard;
    } catch (error) {
      if (isDecodeError(error)) return { type: 'lost' };
      throw error;
    } finally {
      cancel();
      over.removeEventListener('abort', giveUp);
    }
  }

  async function request(asked: StoreRequest, signal: AbortSignal | undefined): Promise<StoreAnswer | Unanswered> {
    checkText('key', asked.key, MAX_KEY_BYTES);
    if (signal !== undefined && typeof signal?.addEventListener !== 'function')
      throw wrongType('signal', 'an AbortSignal', signal);
    const ending = new AbortController();
    const end = () => ending.abort();
    const cancel = clock.wakeAfter(timeoutMs, end);
    requests.add(end);
    signal?.addEventListener('abort', end);
    if (signal?.aborted || closing.signal.aborted) end();
    let isUnavailable = false;
    try {
      for (let tries = 0; !ending.signal.aborted; tries++) {
        const from = favourite;
        const [id] = places[from]!;
        const version = Math.min(words.highest, versions.get(id) ?? 1);
        const question = encodeQuestion({ type: 'propose', bytes: words.encodeRequest({ ...asked, version }) });
        const reply = await askOne(question, ending.signal);
        if (reply.type === 'answered') {
          const { answer, reads } = words.decodeAnswer(reply.bytes);
          versions.set(id, reads);
          if (answer.outcome !== 'unavailable') {
            maybeLearn().catch(() => undefined); // another time, then
            return answer;
          }
          // Nothing has happened. This node may be cut off from others that still hear each other.
          isUnavailable = true;
        }
        // The node may have come back as an older release, which could not read the request.
        if (reply.type === 'refused' && version > 1 && versions.delete(id)) continue;
        if (reply.type === 'refused') throw new RequestRefused(reply.reason);
        if (favourite === from) favourite = (from + 1) % places.length;
        if (asked.type === 'write' && (reply.type === 'unknown' || reply.type === 'lost'))
          return { outcome: 'unknown' };
        if (tries % places.length < places.length - 1) continue;
        // All nodes have been asked: they need a moment.
        if (isUnavailable) break;
        await pause(ending.signal);
      }
      return { outcome: 'unavailable' };
    } finally {
      cancel();
      requests.delete(end);
      signal?.removeEventListener('abort', end);
    }
  }

  const pause = (over: AbortSignal): Promise<void> =>
    new Promise((resolve) => {
      const cancel = clock.wakeAfter(50, done);
      function done(): void {
        cancel();
        over.removeEventListener('abort', done);
        resolve();
      }
      over.addEventListener('abort', done);
    });

  const read = (key: string, rule: CrdtType | null, given: GetOptions = {}) =>
    withOptions('StoreClient.get', given, GET_OPTION_NAMES, ({ r, signal }) =>
      request({ type: 'read', key, rule, count: countOf('r', r) }, signal),
    );
  const write = (
    key: string,
    rule: CrdtType | null,
    value: Uint8Array | null,
    given: Omit<PutOptions, 'timestampMs' | 'timeMs'> = {},
  ) =>
    withOptions('StoreClient.put', given, WRITE_OPTION_NAMES, ({ w, sloppyQuorum = false, context = null, signal }) => {
      if (typeof sloppyQuorum !== 'boolean') throw wrongType('sloppyQuorum', 'true or false', sloppyQuorum);
      if (context !== null && !(context instanceof Uint8Array)) throw wrongType('context', 'a Uint8Array', context);
      return request(
        { type: 'write', key, rule, count: countOf('w', w), standIns: sloppyQuorum, value, context },
        signal,
      ) as Promise<PutResult>;
    });
  const partsOf = (key: string, rule: CrdtType): Parts => {
    checkText('key', key, MAX_KEY_BYTES);
    return {
      read: async (given) => (await read(key, rule, given)) as Found,
      change: (change, given) => write(key, rule, change, given),
      wallNow: () => Math.floor(clock.wallNow?.() ?? Date.now()),
    };
  };
  const getCounter = (key: string) => counterOf(partsOf(key, 'counter'));
  const getSet = (key: string) => setOf(partsOf(key, 'set'));
  const getMap = (key: string) => mapOf(partsOf(key, 'map'));
  return {
    get: async (key, given) => (await read(key, null, given)) as GetResult,
    async put(key, value, given) {
      if (!(value instanceof Uint8Array)) throw wrongType('value', 'a Uint8Array', value);
      return write(key, null, value, given);
    },
    delete: async (key, given) => write(key, null, null, given),
    getCounter,
    getSet,
    getMap,
    counterAt: getCounter,
    setAt: getSet,
    mapAt: getMap,
    close() {
      closing.abort();
      for (const end of requests) end();
      line.close?.();
    },
  };
}

/** Whether the runtime can read the URL. An older browser does not tell before the first request. */
function isUrl(url: string): boolean {
  const { URL } = globalThis as unknown as { readonly URL: { canParse?(url: string): boolean } };
  return URL.canParse?.(url) ?? true;
}

/** The number of replicas that must answer; 0 leaves it to the node. */
function countOf(option: 'r' | 'w', count: number | undefined): number {
  if (count === undefined) return 0;
  if (typeof count !== 'number') throw wrongType(option, 'a number', count);
  if (!Number.isInteger(count) || count < 1 || count > MAX_COPIES) throw outOfRange(option, `1..${MAX_COPIES}`, count);
  return count;
}
