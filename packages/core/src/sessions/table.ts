/**
 * The open sessions and their cached results (Ongaro's thesis §6.3). A session's ID is the index of the entry that
 * opened it. It caches the results that its client may not have received:
 *
 *     session 17    firstUnanswered 4    results 4: "ok", 6: "no"
 *
 *     command 5, first unanswered 4      new: applied, and its result is cached
 *     command 4, first unanswered 4      a retry: returns the cached result
 *     command 3                          already acknowledged by the client: not applied
 *     any command of session 16          the session is gone: not applied, `session-expired`
 *
 * The table is a function of the log alone. It uses the entries' timestamps, and evicts the least recently used session
 * in log order. It is therefore identical on every node, and consistent with the state in the same snapshot.
 */
import {
  assert,
  ByteReader,
  ByteWriter,
  readBytesCopy,
  readCount,
  readVarint,
  writeBytes,
  writeVarint,
} from '@dsys/codec';
import type { Entry } from '../protocol/output.ts';
import { decodeCommand, type SessionCommand } from './commands.ts';
import { encodeResult } from './results.ts';

/** Settings that must be equal on all nodes for the lifetime of the log, or replicas would diverge. */
export interface SessionSettings {
  readonly expireAfterMs: number;
  readonly maxSessions: number;
  readonly maxUnanswered: number;
}

/** A cached result. It is null while the state machine is applying the command. */
interface Answer {
  result: Uint8Array | null;
}

interface Session {
  /** The timestamp of this session's last entry. */
  heardMs: number;
  firstUnanswered: number;
  /** Cached results by sequence number. None is below `firstUnanswered`. */
  readonly answers: Map<number, Answer>;
}

/** The results that one session has in the table. */
export interface CachedResults {
  readonly session: number;
  /** The highest of their sequence numbers. */
  readonly lastSequence: number;
  /** An estimate of their memory. */
  readonly bytes: number;
}

/** Heap that a cached result takes besides its bytes. */
const ANSWER_BYTES = 200;

/** How to handle one entry: apply it, or return a known result. */
export type Verdict =
  | { readonly type: 'apply'; readonly entry: Entry; readonly keep: Answer | null }
  /** A command without a session. The state machine's result is returned unwrapped. */
  | { readonly type: 'pass'; readonly entry: Entry }
  | { readonly type: 'repeat'; readonly answer: Answer }
  | { readonly type: 'respond'; readonly result: Uint8Array };

export class SessionTable {
  readonly settings: SessionSettings;
  /** Sessions by ID, least recently used first. */
  private sessions = new Map<number, Session>();
  /** The most recently used session, if known. It is already at the end of the map. */
  private latest = 0;
  /** The time of the last expiry pass. The entries of one batch usually share a timestamp. */
  private expiredMs = -1;

  constructor(settings: SessionSettings) {
    this.settings = settings;
  }

  /**
   * Classifies one entry and updates the table. All entries that need applying must be applied before the table is
   * encoded.
   */
  classify(entry: Entry): Verdict {
    const command = decodeCommand(entry.bytes);
    if (command === null) return { type: 'pass', entry };
    if (command === 'malformed') return respond({ outcome: 'malformed' });
    if (command.type === 'plain') return { type: 'apply', entry: { ...entry, bytes: command.payload }, keep: null };

    const nowMs = timeOf(entry);
    this.expire(nowMs);
    if (command.type === 'open') return this.open(entry.index, nowMs);

    const session = this.sessions.get(command.session);
    if (session === undefined) return respond({ outcome: 'session-expired' });

    if (command.type === 'close') {
      this.sessions.delete(command.session);
      return respond({ outcome: 'closed' });
    }

    if (command.session !== this.latest) this.moveToEnd(command.session, session);
    session.heardMs = nowMs;
    if (command.firstUnanswered > session.firstUnanswered) forget(session, command.firstUnanswered);
    return command.type === 'keepAlive' ? respond({ outcome: 'kept' }) : this.once(session, command, entry);
  }

  private moveToEnd(id: number, session: Session): void {
    this.sessions.delete(id);
    this.sessions.set(id, session);
    this.latest = id;
  }

  private open(index: number, nowMs: number): Verdict {
    if (this.sessions.size >= this.settings.maxSessions) {
      for (const leastRecent of this.sessions.keys()) {
        this.sessions.delete(leastRecent);
        break;
      }
    }
    this.sessions.set(index, { heardMs: nowMs, firstUnanswered: 1, answers: new Map() });
    this.latest = index;
    return respond({ outcome: 'opened', session: index });
  }

  private once(session: Session, command: SessionCommand & { type: 'command' }, entry: Entry): Verdict {
    const { sequence, payload } = command;
    if (sequence < session.firstUnanswered) return respond({ outcome: 'acknowledged' });
    const known = session.answers.get(sequence);
    if (known !== undefined) return { type: 'repeat', answer: known };
    if (session.answers.size >= this.settings.maxUnanswered) return respond({ outcome: 'too-many-unanswered' });
    const answer: Answer = { result: null };
    session.answers.set(sequence, answer);
    return { type: 'apply', entry: { ...entry, bytes: payload }, keep: answer };
  }

  private expire(nowMs: number): void {
    if (nowMs === this.expiredMs) return;
    this.expiredMs = nowMs;
    // Sessions are in order of last use and log time never decreases, so stop at the first live one.
    for (const [id, { heardMs }] of this.sessions) {
      if (nowMs - heardMs <= this.settings.expireAfterMs) return;
      this.sessions.delete(id);
    }
  }

  /** Lists the sessions that have cached results, least recently used first. */
  cachedResults(): CachedResults[] {
    const cached: CachedResults[] = [];
    for (const [session, { answers }] of this.sessions) {
      let lastSequence = 0;
      let bytes = 0;
      for (const [sequence, { result }] of answers) {
        lastSequence = Math.max(lastSequence, sequence);
        bytes += ANSWER_BYTES + (result?.length ?? 0);
      }
      if (bytes > 0) cached.push({ session, lastSequence, bytes });
    }
    return cached;
  }

  clone(): SessionTable {
    const copy = new SessionTable(this.settings);
    for (const [id, session] of this.sessions) copy.sessions.set(id, { ...session, answers: new Map(session.answers) });
    return copy;
  }

  /** Encodes the table for a snapshot. Equal tables produce equal bytes. */
  encode(): Uint8Array {
    const { expireAfterMs, maxSessions, maxUnanswered } = this.settings;
    const writer = new ByteWriter({ maxBytes: MAX_TABLE_BYTES });
    writeVarint(writer, expireAfterMs);
    writeVarint(writer, maxSessions);
    writeVarint(writer, maxUnanswered);
    writeVarint(writer, this.sessions.size);

    for (const [id, session] of this.sessions) {
      writeVarint(writer, id);
      writeVarint(writer, session.heardMs);
      writeVarint(writer, session.firstUnanswered);
      writeVarint(writer, session.answers.size);
      for (const [sequence, { result }] of inOrder(session.answers)) {
        assert(result !== null, 'the session table must be encoded between batches, when all results are known');
        writeVarint(writer, sequence);
        writeBytes(writer, result);
      }
    }

    return writer.finish();
  }

  /**
   * Decodes a table. Throws `DecodeError` for malformed bytes. It also throws if the table has other settings, because
   * this node would then diverge from the others.
   */
  static decode(bytes: Uint8Array, settings: SessionSettings): SessionTable {
    const reader = new ByteReader(bytes);
    for (const name of ['expireAfterMs', 'maxSessions', 'maxUnanswered'] as const) {
      const value = readVarint(reader, name);
      if (value !== settings[name]) {
        throw new Error(
          `The snapshot's sessions use ${name} ${value}, but this node is set to ${settings[name]}: use the original value on all nodes.`,
        );
      }
    }

    const table = new SessionTable(settings);
    const count = readCount(reader, 'sessions', { maxCount: settings.maxSessions, minItemBytes: 4 });
    let before = 0;
    for (let i = 0; i < count; i++) {
      const id = readVarint(reader, 'sessions.id');
      if (table.sessions.has(id)) throw reader.invalid('sessions.id', 'unique session IDs', id);
      const session = readSession(reader, settings);
      if (session.heardMs < before) throw reader.invalid('sessions.heardMs', `${before} or later`, session.heardMs);
      before = session.heardMs;
      table.sessions.set(id, session);
    }

    reader.end();
    return table;
  }
}

/** Maximum size of a table, in bytes. */
export const MAX_TABLE_BYTES = 0x7fff_ffff;

function readSession(reader: ByteReader, { maxUnanswered }: SessionSettings): Session {
  const heardMs = readVarint(reader, 'sessions.heardMs');
  const firstUnanswered = readVarint(reader, 'sessions.firstUnanswered');
  const session: Session = { heardMs, firstUnanswered, answers: new Map() };
  const count = readCount(reader, 'sessions.answers', { maxCount: maxUnanswered, minItemBytes: 2 });
  let before = firstUnanswered - 1;

  for (let i = 0; i < count; i++) {
    const sequence = readVarint(reader, 'sessions.answers.sequence');
    if (sequence <= before) throw reader.invalid('sessions.answers.sequence', `above ${before}`, sequence);
    before = sequence;
    session.answers.set(sequence, { result: readBytesCopy(reader, 'sessions.answers.result', MAX_TABLE_BYTES) });
  }

  return session;
}

/** Returns the results by sequence number. They are usually sorted already, because clients send commands in order. */
function inOrder(answers: ReadonlyMap<number, Answer>): Iterable<readonly [number, Answer]> {
  let before = 0;
  for (const sequence of answers.keys()) {
    if (sequence < before) return [...answers].sort(([a], [b]) => a - b);
    before = sequence;
  }
  return answers;
}

function forget(session: Session, firstUnanswered: number): void {
  const { answers } = session;
  let sequence = session.firstUnanswered;
  session.firstUnanswered = firstUnanswered;
  // Usually only one more result is acknowledged, so avoid scanning the others.
  if (firstUnanswered - sequence < answers.size) {
    for (; sequence < firstUnanswered; sequence++) answers.delete(sequence);
  } else {
    for (const each of answers.keys()) if (each < firstUnanswered) answers.delete(each);
  }
}

function timeOf(entry: Entry): number {
  const { timeMs } = entry as { timeMs?: unknown };
  if (Number.isSafeInteger(timeMs)) return timeMs as number;
  throw new TypeError(
    `Entry ${entry.index} has no timestamp, but sessions expire by log time: use a protocol whose entries have timeMs.`,
  );
}

const respond = (result: Parameters<typeof encodeResult>[0]): Verdict => ({
  type: 'respond',
  result: encodeResult(result),
});
