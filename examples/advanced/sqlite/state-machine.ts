/**
 * A state machine that keeps its state in SQLite. A command is the name of an operation and its argument.
 *
 * The database is only a working copy. At each start, `replicate` restores the latest snapshot, if there is one, and
 * applies the log after it. The machine must therefore start empty, or commands would be applied twice.
 */
import { createHash } from 'node:crypto';
import { mkdirSync, rmSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { DatabaseSync } from 'node:sqlite';
import { types } from 'node:util';
import type { Entry, StateMachine } from '@dsys/core';
import { DatabaseFile } from './database-file.ts';
import { DEPLOYMENT_TABLES, type Deployment, recordDeployment } from './deployments.ts';
import { runInTransaction } from './dry-run.ts';
import { type Command, decode, decodeCommand, encode, encodeCommand } from './log-format.ts';
import { type Migration, migrate } from './migrator.ts';
import {
  isDatabaseFailure,
  type Row,
  resultCodeOf,
  SQLITE_BUSY,
  SQLITE_CONSTRAINT,
  SQLITE_ERROR,
  SQLITE_VERSION,
  type Value,
} from './sqlite.ts';
import { runScript, runStatement } from './statements.ts';

/** Runs one statement with a constant text, and returns its rows. */
export type Sql = (text: string, ...parameters: Value[]) => Row[];
export type Operations = Readonly<Record<string, (sql: Sql, argument: never) => unknown>>;
/** An operation's return value, or the constraint violation that rolled it back. */
export type Result<T = unknown> = { readonly value: T } | { readonly violation: string };
/** A result, or the message of any other error that rolled the operation back. */
export type Outcome<T = unknown> = Result<T> | { readonly error: string };

/** An operation throws this to refuse a write. Like a violated constraint, it rolls back and becomes the result. */
export class Violation extends Error {}

/** The names of the built-in operations. */
export const RECORD_DEPLOYMENT = 'recordDeployment';
export const MIGRATE = '_migrate';

export class SqliteMachine implements StateMachine {
  readonly sql: Sql = (text, ...parameters) => runStatement(this.file, text, parameters);
  /** Entries of format 1 must replay as they first ran: without refusals, and with only the first statement of a text. */
  private readonly uncheckedSql: Sql = (text, ...parameters) => this.file.run(text, parameters);
  private readonly operations: Operations;
  /** The checksums of the application's operations, by name. */
  private readonly checksums = new Map<string, string>();
  private readonly lock: DatabaseSync;
  private readonly folder: string;
  private file: DatabaseFile;
  private fileCount = 0;

  /** Creates an empty database in `dir`, and deletes the one that a crash may have left there. */
  constructor(dir: string, schema: string, operations: Operations) {
    for (const [name, operation] of Object.entries(operations)) {
      if (types.isAsyncFunction(operation)) {
        throw new Error(`The operation "${name}" would outlive its transaction. Remove "async" and "await" from it.`);
      }
      this.checksums.set(name, createHash('sha256').update(String(operation)).digest('hex').slice(0, 8));
    }

    this.operations = {
      ...operations,
      [RECORD_DEPLOYMENT]: (sql, deployment: Deployment) => recordDeployment(sql, deployment, schema),
      [MIGRATE]: (sql, migration: Migration) => migrate(sql, migration, (script) => runScript(this.file, script)),
    };
    this.lock = lockDirectory(dir);

    this.folder = join(dir, 'working-copy');
    rmSync(this.folder, { recursive: true, force: true });
    mkdirSync(this.folder);
    this.file = new DatabaseFile(this.nextPath());
    this.file.db.exec(DEPLOYMENT_TABLES + schema);
  }

  /** Returns the command to propose for a call of an operation. */
  commandFor(name: string, argument: unknown): Uint8Array {
    return encodeCommand({ name, argument, sqliteVersion: SQLITE_VERSION, checksum: this.checksums.get(name) });
  }

  apply(entries: readonly Entry[]): Uint8Array[] | Promise<Uint8Array[]> {
    const { writeBarrier } = this.file;
    if (writeBarrier !== undefined) return writeBarrier.then(() => this.apply(entries));

    return entries.map(({ bytes }) => this.execute(bytes, 'COMMIT'));
  }

  /**
   * Returns or throws what `apply` would for this command now, and leaves the database unchanged. An operation that
   * continues after SQLite has ended its transaction gets an error instead.
   */
  dryRun<T>(command: Uint8Array): Outcome<T> {
    return decode(this.execute(command, 'ROLLBACK'));
  }

  snapshot(): AsyncIterable<Uint8Array> {
    return this.file.stream();
  }

  async restore(chunks: AsyncIterable<Uint8Array>): Promise<void> {
    const path = this.nextPath();
    await writeFile(path, chunks);

    const old = this.file;
    this.file = new DatabaseFile(path);
    await old.close();
    await rm(old.path, { force: true });
  }

  /** Deletes the database. Close the member first. */
  async close(): Promise<void> {
    await this.file.close();
    await rm(this.folder, { recursive: true, force: true });
    this.lock.close();
  }

  /** Each operation is its own transaction, so that no result depends on where a batch ends. */
  private execute(bytes: Uint8Array, end: 'COMMIT' | 'ROLLBACK'): Uint8Array {
    const command = decodeCommand(bytes);
    const { name, argument, sqliteVersion } = command;
    if (!Object.hasOwn(this.operations, name)) {
      throw new Error(`The log has the unknown operation "${name}". Start this member with code that has it.`);
    }

    const sql = sqliteVersion === undefined ? this.uncheckedSql : this.sql;
    const operation = (sql: Sql) => this.operations[name]!(sql, argument as never);
    if (name === MIGRATE) this.file.db.exec('PRAGMA foreign_keys = OFF');
    this.file.run('BEGIN');
    try {
      // Logged entries get no guard, because they must replay as they first ran, and all members run them alike.
      const result = encode({ value: end === 'COMMIT' ? operation(sql) : runInTransaction(this.file, sql, operation) });
      this.file.run(end);
      return result;
    } catch (error) {
      this.rollBack();
      return encode(this.outcomeOf(command, error));
    } finally {
      if (name === MIGRATE) this.file.db.exec('PRAGMA foreign_keys = ON');
    }
  }

  /**
   * An error can be a result only if all members get it. Otherwise this method throws, which stops the member, because it
   * would lack a write that the others have.
   */
  private outcomeOf({ name, sqliteVersion, checksum }: Command, error: unknown): Outcome {
    const message = error instanceof Error ? error.message : String(error);
    if (error instanceof Violation || resultCodeOf(error) === SQLITE_CONSTRAINT) return { violation: message };

    const stop = (remedy = ''): never => {
      const thrown = error instanceof Error ? error : new Error(message);
      thrown.message = `The operation "${name}" failed: ${message}${remedy}`;
      throw thrown;
    };

    if (isLocalFailure(error) || name === RECORD_DEPLOYMENT || sqliteVersion === undefined) stop();
    if (sqliteVersion !== SQLITE_VERSION) {
      stop(`. It may succeed on SQLite ${sqliteVersion}, which proposed it. Start this member with that version.`);
    }
    if (checksum !== this.checksums.get(name)) {
      stop('. It was edited after this call was logged. Start this member with the previous code.');
    }
    return { error: message };
  }

  private rollBack(): void {
    try {
      this.file.run('ROLLBACK');
    } catch (error) {
      // SQLite may have ended the transaction already, as after INSERT OR ROLLBACK.
      if (resultCodeOf(error) !== SQLITE_ERROR) throw error;
    }
  }

  private nextPath(): string {
    return join(this.folder, `${++this.fileCount}.db`);
  }
}

/** Whether an error depends on the member's disk, memory or installation, and not only on the command and the data. */
function isLocalFailure(error: unknown): boolean {
  const isExhausted = error instanceof RangeError && /call stack size|allocation failed/.test(error.message);
  const isSystemError = error instanceof Error && 'syscall' in error;
  return isDatabaseFailure(error) || isExhausted || isSystemError || error instanceof ReferenceError;
}

/** Keeps a second start from deleting a running member's database. The lock ends with its process, even in a crash. */
function lockDirectory(dir: string): DatabaseSync {
  mkdirSync(dir, { recursive: true });
  const lock = new DatabaseSync(join(dir, 'lock'));
  try {
    lock.exec('PRAGMA journal_mode = MEMORY; BEGIN EXCLUSIVE');
    return lock;
  } catch (error) {
    lock.close();
    if (resultCodeOf(error) !== SQLITE_BUSY) throw error;
    throw new Error(`${dir} is in use by a running member. Stop that member, or choose another directory.`);
  }
}
