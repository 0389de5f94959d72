/**
 * A SQLite database that can be streamed while it is written.
 *
 * In WAL mode, a commit appends to SQLite's write-ahead log, and only a checkpoint changes the main file
 * (https://sqlite.org/wal.html). While checkpoints are disabled, the main file is therefore a consistent snapshot.
 */
import { close, openSync, read } from 'node:fs';
import { DatabaseSync, type StatementSync } from 'node:sqlite';
import { promisify } from 'node:util';
import { refuseNondeterminism } from './determinism.ts';
import type { Row, Value } from './sqlite.ts';

const CHUNK_BYTES = 2 ** 20;
/** SQLite's default (https://sqlite.org/c3ref/wal_autocheckpoint.html). */
const CHECKPOINT_PAGES = 1_000;
/**
 * SQLite locks these bytes, and stores no data in them (https://sqlite.org/fileformat2.html, "The Lock-Byte Page").
 * Windows refuses to read them through another descriptor.
 */
const LOCK_BYTES = { start: 2 ** 30, length: 512 };

export class DatabaseFile {
  readonly path: string;
  readonly db: DatabaseSync;
  /**
   * It stays open as long as the database, because closing any descriptor of the file would release SQLite's lock
   * (https://sqlite.org/howtocorrupt.html, section 2.2).
   */
  private readonly descriptor: number;
  private readonly schemaVersionQuery: StatementSync;
  private readonly statements = new Map<string, StatementSync>();
  /** The schema version for which `statements` were prepared. */
  private schemaVersion = 0;
  /** The ends of the open streams, oldest first. Only the oldest is being read. */
  private readonly streams: Promise<void>[] = [];
  /** The size of the main file at the last checkpoint of a stream. */
  private frozenBytes = 0;

  constructor(path: string) {
    this.path = path;
    this.db = new DatabaseSync(path);
    refuseNondeterminism(this.db);
    // The lock keeps other programs from writing or checkpointing. Durability comes from the Raft log.
    this.db.exec(`
      PRAGMA locking_mode = EXCLUSIVE;
      PRAGMA synchronous = OFF;
      PRAGMA journal_mode = WAL;
      PRAGMA foreign_keys = ON;`);
    this.schemaVersionQuery = this.db.prepare('PRAGMA schema_version');
    this.descriptor = openSync(path, 'r');
  }

  /** Compiles the first statement of a text. The text must be a constant, because prepared statements are cached. */
  prepare(text: string): StatementSync {
    // In its first call after a schema change, a statement can return the old number of columns
    // (https://github.com/nodejs/node/pull/64219). Results would then depend on what this member has cached.
    const schemaVersion = Number(this.schemaVersionQuery.all()[0]!['schema_version']);
    if (schemaVersion !== this.schemaVersion) this.statements.clear();
    this.schemaVersion = schemaVersion;

    if (!this.statements.has(text)) {
      const statement = this.db.prepare(text);
      // Otherwise, an INTEGER beyond 2^53 throws (https://nodejs.org/api/sqlite.html, "Type conversion").
      statement.setReadBigInts(true);
      this.statements.set(text, statement);
    }
    return this.statements.get(text)!;
  }

  /** Runs the first statement of a text, and ignores the rest. */
  run(text: string, parameters: Value[] = []): Row[] {
    const rows = this.prepare(text).all(...parameters);
    for (const row of rows) {
      for (const [column, value] of Object.entries(row)) {
        if (typeof value === 'bigint' && Number.isSafeInteger(Number(value))) row[column] = Number(value);
      }
    }
    return rows;
  }

  /** A promise that writes must wait for, if a stream cannot capture its state until an earlier one has ended. */
  get writeBarrier(): Promise<void> | undefined {
    return this.streams.at(-2);
  }

  /** Yields the database as it was at the first `next()`. */
  async *stream(): AsyncGenerator<Uint8Array> {
    const earlier = this.streams.at(-1);
    const { promise: ended, resolve: end } = Promise.withResolvers<void>();
    this.streams.push(ended);

    try {
      // An earlier stream ends with a checkpoint, which captures this stream's state.
      if (earlier === undefined) this.checkpoint();
      await earlier;

      for (let position = 0; position < this.frozenBytes;) {
        const chunk = await this.readChunk(position);
        position += chunk.length;
        yield chunk;
      }
    } finally {
      void this.streams.shift();
      end();
      this.checkpoint();
    }
  }

  /** Waits for the open streams first, because closing runs a checkpoint. */
  async close(): Promise<void> {
    await this.streams.at(-1);
    this.db.close();
    await promisify(close)(this.descriptor);
  }

  /** Reads the next part of the main file, with zeros in place of the lock bytes. */
  private async readChunk(position: number): Promise<Uint8Array> {
    if (position === LOCK_BYTES.start) return new Uint8Array(LOCK_BYTES.length);

    const end = position < LOCK_BYTES.start ? Math.min(LOCK_BYTES.start, this.frozenBytes) : this.frozenBytes;
    const chunk = Buffer.allocUnsafe(Math.min(CHUNK_BYTES, end - position));
    const { bytesRead } = await promisify(read)(this.descriptor, chunk, 0, chunk.length, position);
    if (bytesRead === 0) throw new Error(`${this.path} was truncated to ${position} bytes.`);
    return chunk.subarray(0, bytesRead);
  }

  /** Moves all commits into the main file, which then stays unchanged if a stream is open. */
  private checkpoint(): void {
    const pages = this.streams.length > 0 ? 0 : CHECKPOINT_PAGES;
    this.db.exec(`PRAGMA wal_checkpoint(TRUNCATE); PRAGMA wal_autocheckpoint = ${pages}`);
    const [size] = this.run('SELECT page_count * page_size AS bytes FROM pragma_page_count, pragma_page_size');
    this.frozenBytes = Number(size!['bytes']);
  }
}
