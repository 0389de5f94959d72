/**
 * The reply cache. A request can be ordered several times, because clients retry and Byzantine replicas replay, but it
 * is executed only once. The cache has one row for every client that has ever had a request executed. A row holds
 * the results of the client's latest requests by timestamp, and a *floor*: the highest timestamp that was evicted.
 *
 * The paper keeps only a client's last reply (PBFT §4.1, §4.2). Here a client can have several requests in flight.
 *
 * For example, if a row has the floor 40 and the results of 42 and 45, an ordered request is handled as follows:
 *
 *     Timestamp      Executed?   Result
 *     40 or lower    no          `passed-over`, because the cache cannot tell whether it was executed before
 *     42 or 45       no          the cached result, because the request is a retry
 *     any other      yes         the new result, which is added to the row
 *
 * The cache depends only on the order of requests, so it is identical on all replicas. It is part of every snapshot.
 *
 * From format version 4 on, a service's cache holds nothing on which honest members may differ. A query bypasses it, and
 * runs each time that it is ordered. A failure is cached as a fixed marker.
 */
import {
  assert,
  ByteReader,
  ByteWriter,
  readBytesCopy,
  readCount,
  readNullable,
  readString,
  readU32,
  readVarint,
  writeString,
  writeVarint,
} from '@dsys/codec';
import { FIRST_SERVICE_VERSION, MAX_CLIENT_BYTES, SERVICE_VERSION, UPGRADE_VERSION } from '../codec/limits.ts';
import { isUpgradeVersion, versionIn } from '../reconfiguration/format-upgrade.ts';
import type { PbftEntry } from '../types.ts';
import { EncodingCache, type Executed, writeExecuted } from './encoding-cache.ts';
import { LocalResults } from './local-results.ts';
import { encodeOutcome } from './results.ts';

/** Number of requests cached per client. A `PbftClient` has at most half as many in flight. */
export const MAX_CACHED_REQUESTS = 128;
/**
 * Maximum size of the cached results per client. The oldest results are evicted first, but their requests stay marked
 * as executed.
 */
const MAX_CACHED_RESULT_BYTES = 1 << 20;

interface Client {
  floor: number;
  /** In ascending timestamp order. */
  readonly executed: Executed[];
  /** An upper bound on the size of the results. It is recomputed only when it exceeds the limit. */
  resultBytes: number;
  /** The encoded form of the row's oldest requests, cached from the last snapshot. */
  readonly encodingCache: EncodingCache;
}

/**
 * The rules by which the cache treats a service's operations and results. A bare state machine has none.
 *
 * @internal
 */
export interface ServiceRules {
  /** The format version before the first entry. It must be the same on all members, and in every start. */
  readonly initialVersion: number;
  isQuery(operation: Uint8Array): boolean;
  /** Returns the bytes that checkpoints hold for a result: the same object, or a substitute. */
  signedFormOf(result: Uint8Array, version: number): Uint8Array;
}

/** How to handle one entry. */
export type Verdict =
  /** The state machine must execute it. `keep` receives the result, in the form of the version at that entry. */
  | { readonly type: 'execute'; readonly client: string; readonly keep: Executed; readonly version: number }
  /** The state machine must execute it, and nothing is cached. */
  | { readonly type: 'query' }
  | { readonly type: 'repeat'; readonly of: Executed }
  | { readonly type: 'respond'; readonly result: Uint8Array };

/** The reply cache of all clients. */
export class ClientTable {
  /** The format version after the last classified entry. */
  version: number;
  private readonly rules: ServiceRules | undefined;
  private readonly local: LocalResults | undefined;
  private readonly clients = new Map<string, Client>();
  /** Number of requests that the state machine is still executing. */
  private open = 0;
  /** Encoded size at the last snapshot, as an estimate for the next. */
  private encodedBytes = 0;

  constructor(rules?: ServiceRules) {
    this.rules = rules;
    this.local = rules && new LocalResults();
    this.version = rules?.initialVersion ?? FIRST_SERVICE_VERSION;
  }

  /** Whether no command has been executed yet. */
  get isEmpty(): boolean {
    return this.clients.size === 0;
  }

  /** Returns the entry that was just classified, as the state machine receives it. */
  forExecution(entry: PbftEntry): PbftEntry {
    if (this.rules === undefined) return entry;
    // A spread that adds a field is several times slower in V8.
    const { index, bytes, client, timestamp } = entry;
    return { index, bytes, client, timestamp, formatVersion: this.version };
  }

  /** Classifies an entry, and records it if it is new. */
  classify({ client, timestamp, bytes, isUpgrade }: PbftEntry): Verdict {
    if (isUpgrade) {
      this.version = Math.max(this.version, versionIn(bytes)); // An earlier upgrade can be ordered again.
      return respond({ outcome: 'executed', result: new Uint8Array(0) });
    }

    // A client's probe has the timestamp 0 and random bytes, which may look like a query.
    if (this.version >= UPGRADE_VERSION && timestamp > 0 && this.rules?.isQuery(bytes)) return { type: 'query' };

    const of = this.clients.get(client) ?? {
      floor: 0,
      executed: [],
      resultBytes: 0,
      encodingCache: new EncodingCache(),
    };

    const { floor, executed } = of;
    const last = executed.at(-1)?.timestamp ?? floor;
    if (timestamp <= floor) return respond({ outcome: 'passed-over', last });

    const print = printOf(bytes);
    // Most requests are the latest of their client.
    const at = timestamp > last ? executed.length : executed.findIndex((each) => each.timestamp >= timestamp);
    const known = executed[at];
    if (known?.timestamp === timestamp) {
      return known.print === print ? { type: 'repeat', of: known } : respond({ outcome: 'reused', last });
    }

    const keep: Executed = { timestamp, print, result: null };
    if (executed.length === 0) this.clients.set(client, of);
    if (at === executed.length) {
      executed.push(keep);
    } else {
      executed.splice(at, 0, keep);
      of.encodingCache.invalidate();
    }

    if (executed.length > MAX_CACHED_REQUESTS) {
      const first = executed.shift()!;
      of.floor = first.timestamp;
      of.resultBytes -= first.result?.length ?? 0;
      of.encodingCache.withoutFirst(first);
      this.local?.delete(first);
    }

    this.open++;
    return { type: 'execute', client, keep, version: this.version };
  }

  /** Caches the state machine's result and returns the encoded outcome. */
  executed({ client, keep, version }: Extract<Verdict, { type: 'execute' }>, result: Uint8Array): Uint8Array {
    this.open--;
    const signed = this.rules?.signedFormOf(result, version) ?? result;
    keep.result = new Uint8Array(signed); // Copied, because the caller may modify it. A Buffer's `slice` does not copy.
    const of = this.clients.get(client)!;
    // Later entries of the same batch may have evicted the request already.
    if (signed !== result && keep.timestamp > of.floor) this.local?.add(keep, new Uint8Array(result));
    of.resultBytes += signed.length;
    if (of.resultBytes > MAX_CACHED_RESULT_BYTES) forgetResults(of, keep, this.local);
    return encodeOutcome({ outcome: 'executed', result });
  }

  /** Returns the encoded outcome for a retry. */
  repeated(request: Executed): Uint8Array {
    const result = this.local?.get(request) ?? request.result;
    return encodeOutcome(result === null ? { outcome: 'forgotten' } : { outcome: 'executed', result });
  }

  /** Copies the signed contents. */
  clone(): ClientTable {
    const copy = new ClientTable(this.rules);
    copy.version = this.version;
    copy.open = this.open;

    for (const [name, client] of this.clients) {
      copy.clients.set(name, {
        ...client,
        executed: client.executed.map((each) => ({ ...each })),
        encodingCache: new EncodingCache(),
      });
    }

    return copy;
  }

  /** Encodes the table for a snapshot. Equal tables have equal encodings. */
  encode(): Uint8Array {
    const writer = this.writer(0);
    this.write(writer);
    return writer.finish();
  }

  /** Returns a writer with capacity for the table's estimated size plus `more` bytes. */
  writer(more: number): ByteWriter {
    return new ByteWriter({ maxBytes: 0x7fff_ffff, chunkBytes: this.encodedBytes + 1_024 + more });
  }

  /** Writes the same bytes that `encode` returns. */
  write(writer: ByteWriter): void {
    const begin = writer.length;
    if (this.version >= UPGRADE_VERSION) {
      // Earlier tables have no version. Their decoder reads this as an empty table with trailing bytes, and refuses it.
      writeVarint(writer, 0);
      writeVarint(writer, this.version);
    }

    writeVarint(writer, this.clients.size);
    for (const [name, { floor, executed, encodingCache }] of this.clients) {
      writeString(writer, name, MAX_CLIENT_BYTES);
      writeVarint(writer, floor);
      writeVarint(writer, executed.length);
      if (this.open === 0) {
        encodingCache.write(writer, executed);
      } else {
        writeExecuted(writer, executed, 0);
      }
    }

    this.encodedBytes = writer.length - begin;
  }

  /** Decodes a table. Throws `DecodeError` for malformed bytes. */
  static decode(bytes: Uint8Array, rules?: ServiceRules): ClientTable {
    const reader = new ByteReader(bytes);
    const table = new ClientTable(rules);
    table.version = bytes[0] === 0 && bytes.length > 1 ? readVersion(reader) : FIRST_SERVICE_VERSION;

    const count = readCount(reader, 'clients', { maxCount: 0x7fff_ffff, minItemBytes: 4 });
    for (let i = 0; i < count; i++) {
      const name = readString(reader, 'clients.name', MAX_CLIENT_BYTES);
      if (table.clients.has(name)) throw reader.invalid('clients.name', 'unique client names', name);
      table.clients.set(name, readClient(reader));
    }

    reader.end();
    return table;
  }
}

/** Evicts the oldest results until the rest fit. The current request's result is always kept. */
function forgetResults(client: Client, keep: Executed, local: LocalResults | undefined): void {
  let bytes = 0;
  let kept = 0;
  for (let i = client.executed.length - 1; i >= 0; i--) {
    const each = client.executed[i]!;
    bytes += each.result?.length ?? 0;
    if (bytes > MAX_CACHED_RESULT_BYTES && each !== keep && each.result !== null) {
      local?.add(each, each.result);
      each.result = null;
    }
    kept += each.result?.length ?? 0;
  }

  client.resultBytes = kept;
  client.encodingCache.invalidate();
}

function readVersion(reader: ByteReader): number {
  readVarint(reader, 'prefix');
  const version = readVarint(reader, 'version');
  if (!isUpgradeVersion(version)) {
    throw reader.invalid('version', `${UPGRADE_VERSION} to ${SERVICE_VERSION}`, version, 'decode-unknown-version');
  }
  return version;
}

function readClient(reader: ByteReader): Client {
  const floor = readVarint(reader, 'clients.floor');
  const count = readCount(reader, 'clients.executed', { maxCount: MAX_CACHED_REQUESTS, minItemBytes: 6 });
  let before = floor;
  const executed: Executed[] = [];
  for (let i = 0; i < count; i++) {
    const timestamp = readVarint(reader, 'clients.executed.timestamp');
    if (timestamp <= before) throw reader.invalid('clients.executed.timestamp', `above ${before}`, timestamp);
    before = timestamp;
    const print = readU32(reader, 'clients.executed.print');
    const result = readNullable(reader, 'clients.executed.result', (each, field) =>
      readBytesCopy(each, field, 0x7fff_ffff),
    );
    executed.push({ timestamp, print, result });
  }

  const resultBytes = executed.reduce((sum, { result }) => sum + (result?.length ?? 0), 0);
  return { floor, executed, resultBytes, encodingCache: new EncodingCache() };
}

/**
 * Classifies a batch. Returns the entries to execute, and a function that maps their results to one outcome per entry.
 */
export function classifyAll(
  table: ClientTable,
  entries: readonly PbftEntry[],
): { readonly toExecute: readonly PbftEntry[]; resultsOf(executed: readonly Uint8Array[]): Uint8Array[] } {
  const verdicts: Verdict[] = [];
  const toExecute: PbftEntry[] = [];
  for (const entry of entries) {
    const verdict = table.classify(entry);
    verdicts.push(verdict);
    if (verdict.type === 'execute' || verdict.type === 'query') toExecute.push(table.forExecution(entry));
  }

  return {
    toExecute,
    resultsOf(executed) {
      let at = 0;
      const results = verdicts.map((verdict) => {
        if (verdict.type === 'execute') return table.executed(verdict, executed[at++]!);
        if (verdict.type === 'respond') return verdict.result;
        if (verdict.type === 'query') return encodeOutcome({ outcome: 'executed', result: executed[at++]! });
        return table.repeated(verdict.of);
      });
      assert(at === executed.length, 'the state machine returns one result per entry');
      return results;
    },
  };
}

/**
 * Distinguishes two operations with the same timestamp, using 32-bit FNV-1a. A client that crafts a collision harms
 * only itself.
 */
function printOf(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ bytes[i]!, 0x01000193);
  return hash >>> 0;
}

const respond = (outcome: Parameters<typeof encodeOutcome>[0]): Verdict => ({
  type: 'respond',
  result: encodeOutcome(outcome),
});
