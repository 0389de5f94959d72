/**
 * Each request is executed once, however often it was ordered: a client repeats what got no answer, and a liar what it likes. The table
 * has one line for each client that ever asked:
 *
 *     alice    floor 40    42 "ok"   43 "no"   45 "ok"
 *
 *     46, 44, 41    new: executed, also where a later one came first
 *     43            a retry: "no", and nothing is executed
 *     40 and below  passed over: nobody knows any more whether it was executed
 *
 * It follows from the order alone, so it is the same on every replica, and part of each snapshot.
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
import { MAX_CLIENT_BYTES } from '../codec/limits.js';
import type { PbftEntry } from '../types.js';
import { encodeOutcome } from './results.js';
import { type Executed, Writing, writeExecuted } from './writing.js';

/** Requests of a client that are remembered. It has half as many under way at most: see `Timestamps`. */
export const REMEMBERED = 128;
/** Bytes of their results. The oldest results go first; that their requests were executed stays known. */
const REMEMBERED_BYTES = 1 << 20;

interface Client {
  floor: number;
  /** Rising by timestamp. */
  readonly executed: Executed[];
  /** The bytes of their results, or more: they are added up again only when this is above what may be kept. */
  resultBytes: number;
  /** The first of them as the last snapshot had them. */
  readonly writing: Writing;
}

/** The verdict on one entry. */
export type Verdict =
  /** The state machine must execute it; `keep` takes the result. */
  | { readonly type: 'execute'; readonly client: string; readonly keep: Executed }
  | { readonly type: 'repeat'; readonly of: Executed }
  | { readonly type: 'say'; readonly result: Uint8Array };

/** See the top of `table.ts`. */
export class ClientTable {
  private readonly clients = new Map<string, Client>();
  /** Requests that the state machine is at: their results are not known yet. */
  private open = 0;
  /** The size of the last snapshot: the next one is about as large. */
  private encodedBytes = 0;

  /** Judges one entry, and takes note of it. */
  judge({ client, timestamp, bytes }: PbftEntry): Verdict {
    const of = this.clients.get(client) ?? { floor: 0, executed: [], resultBytes: 0, writing: new Writing() };
    const { floor, executed } = of;
    const last = executed.at(-1)?.timestamp ?? floor;
    if (timestamp <= floor) return say({ outcome: 'passed-over', last });
    const print = printOf(bytes);
    // Most requests are the latest of their client.
    const at = timestamp > last ? executed.length : executed.findIndex((each) => each.timestamp >= timestamp);
    const known = executed[at];
    if (known?.timestamp === timestamp)
      return known.print === print ? { type: 'repeat', of: known } : say({ outcome: 'reused', last });
    const keep: Executed = { timestamp, print, result: null };
    if (executed.length === 0) this.clients.set(client, of);
    if (at === executed.length) executed.push(keep);
    else {
      executed.splice(at, 0, keep);
      of.writing.forget();
    }
    if (executed.length > REMEMBERED) {
      const first = executed.shift()!;
      of.floor = first.timestamp;
      of.resultBytes -= first.result?.length ?? 0;
      of.writing.withoutFirst(first);
    }
    this.open++;
    return { type: 'execute', client, keep };
  }

  /** The state machine has executed it. Gives the bytes for its client. */
  executed({ client, keep }: Extract<Verdict, { type: 'execute' }>, result: Uint8Array): Uint8Array {
    this.open--;
    keep.result = result.slice(); // the caller may write to it
    const of = this.clients.get(client)!;
    of.resultBytes += result.length;
    if (of.resultBytes > REMEMBERED_BYTES) forgetResults(of, keep);
    return encodeOutcome({ outcome: 'executed', result });
  }

  clone(): ClientTable {
    const copy = new ClientTable();
    copy.open = this.open;
    for (const [name, client] of this.clients)
      copy.clients.set(name, {
        ...client,
        executed: client.executed.map((each) => ({ ...each })),
        writing: new Writing(),
      });
    return copy;
  }

  /** The whole table, for a snapshot: equal tables give equal bytes. */
  encode(): Uint8Array {
    const writer = this.writer(0);
    this.write(writer);
    return writer.finish();
  }

  /** A writer with room for the table, which is about as large as it was last, and for so many bytes more. */
  writer(more: number): ByteWriter {
    return new ByteWriter({ maxBytes: 0x7fff_ffff, chunkBytes: this.encodedBytes + 1_024 + more });
  }

  /** Writes what `encode` gives. */
  write(writer: ByteWriter): void {
    const begin = writer.length;
    writeVarint(writer, this.clients.size);
    for (const [name, { floor, executed, writing }] of this.clients) {
      writeString(writer, name, MAX_CLIENT_BYTES);
      writeVarint(writer, floor);
      writeVarint(writer, executed.length);
      if (this.open === 0) writing.write(writer, executed);
      else writeExecuted(writer, executed, 0);
    }
    this.encodedBytes = writer.length - begin;
  }

  /** Throws `DecodeError` for all that `encode` doesn't give. */
  static decode(bytes: Uint8Array): ClientTable {
    const reader = new ByteReader(bytes);
    const table = new ClientTable();
    const count = readCount(reader, 'clients', { maxCount: 0x7fff_ffff, minItemBytes: 4 });
    for (let i = 0; i < count; i++) {
      const name = readString(reader, 'clients.name', MAX_CLIENT_BYTES);
      if (table.clients.has(name)) throw reader.invalid('clients.name', 'each client once', name);
      table.clients.set(name, readClient(reader));
    }
    reader.end();
    return table;
  }
}

/** The newest results stay, as many as there is room for, and that of the present request. */
function forgetResults(client: Client, keep: Executed): void {
  let bytes = 0;
  let kept = 0;
  for (let i = client.executed.length - 1; i >= 0; i--) {
    const each = client.executed[i]!;
    bytes += each.result?.length ?? 0;
    if (bytes > REMEMBERED_BYTES && each !== keep) each.result = null;
    kept += each.result?.length ?? 0;
  }
  client.resultBytes = kept;
  client.writing.forget();
}

function readClient(reader: ByteReader): Client {
  const floor = readVarint(reader, 'clients.floor');
  const count = readCount(reader, 'clients.executed', { maxCount: REMEMBERED, minItemBytes: 6 });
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
  return { floor, executed, resultBytes, writing: new Writing() };
}

/** A whole batch: what the state machine must execute, and then one result for each entry. */
export function judgeAll(
  table: ClientTable,
  entries: readonly PbftEntry[],
): { readonly toExecute: readonly PbftEntry[]; resultsOf(executed: readonly Uint8Array[]): Uint8Array[] } {
  const verdicts = entries.map((entry) => table.judge(entry));
  return {
    toExecute: entries.filter((_, i) => verdicts[i]!.type === 'execute'),
    resultsOf(executed) {
      let at = 0;
      const results = verdicts.map((verdict) => {
        if (verdict.type === 'execute') return table.executed(verdict, executed[at++]!);
        if (verdict.type === 'say') return verdict.result;
        const { result } = verdict.of;
        return encodeOutcome(result === null ? { outcome: 'forgotten' } : { outcome: 'executed', result });
      });
      assert(at === executed.length, 'a state machine gives one result for each entry');
      return results;
    },
  };
}

/**
 * Tells two operations with one timestamp apart: FNV-1a, in 32 bits. A client that makes two alike on purpose harms itself, and nobody else.
 */
function printOf(bytes: Uint8Array): number {
  let hash = 0x811c9dc5;
  for (let i = 0; i < bytes.length; i++) hash = Math.imul(hash ^ bytes[i]!, 0x01000193);
  return hash >>> 0;
}

const say = (outcome: Parameters<typeof encodeOutcome>[0]): Verdict => ({
  type: 'say',
  result: encodeOutcome(outcome),
});
