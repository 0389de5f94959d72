/**
 * A state machine that keeps its state in SQLite. A command is the name of an operation and its argument, as JSON.
 *
 * The database is only a working copy. At each start, `replicate` restores the latest snapshot, if there is one, and
 * applies the log after it. The machine must therefore start empty, or commands would be applied twice.
 */
import { mkdirSync, rmSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { types } from 'node:util';
import type { Entry, StateMachine } from '@dsys/core';
import { DatabaseFile } from './database-file.js';
import { DEPLOYMENT_TABLES, type Deployment, recordDeployment } from './deployments.js';
import {
  type Database,
  DatabaseSync,
  type Row,
  resultCodeOf,
  SQLITE_BUSY,
  SQLITE_CONSTRAINT,
  SQLITE_ERROR,
  type Value,
} from './sqlite.js';

/** Runs one statement with a constant text, and returns its rows. */
export type Sql = (text: string, ...parameters: Value[]) => Row[];
export type Operations = Readonly<Record<string, (sql: Sql, argument: never) => unknown>>;
/** An operation's return value, or the constraint violation that rolled it back. */
export type Result<T = unknown> = { readonly value: T } | { readonly violation: string };

/** An operation throws this to refuse a write. Like a violated constraint, it rolls back and becomes the result. */
export class Violation extends Error {}

export const encode = (value: unknown): Uint8Array => new TextEncoder().encode(JSON.stringify(value));
export const decode = <T>(bytes: Uint8Array): T => JSON.parse(new TextDecoder().decode(bytes));

export class SqliteMachine implements StateMachine {
  readonly sql: Sql = (text, ...parameters) => this.file.run(text, parameters);
  private readonly operations: Operations;
  private readonly lock: Database;
  private readonly folder: string;
  private file: DatabaseFile;
  private fileCount = 0;

  /** Creates an empty database in `dir`, and deletes the one that a crash may have left there. */
  constructor(dir: string, schema: string, operations: Operations) {
    for (const [name, operation] of Object.entries(operations)) {
      if (types.isAsyncFunction(operation)) {
        throw new Error(`The operation "${name}" would outlive its transaction. Remove "async" and "await" from it.`);
      }
    }

    this.operations = {
      ...operations,
      recordDeployment: (sql, deployment: Deployment) => recordDeployment(sql, deployment, schema),
    };
    this.lock = lockDirectory(dir);

    this.folder = join(dir, 'working-copy');
    rmSync(this.folder, { recursive: true, force: true });
    mkdirSync(this.folder);
    this.file = new DatabaseFile(this.nextPath());
    this.file.db.exec(DEPLOYMENT_TABLES + schema);
  }

  apply(entries: readonly Entry[]): Uint8Array[] | Promise<Uint8Array[]> {
    const { writeBarrier } = this.file;
    if (writeBarrier !== undefined) return writeBarrier.then(() => this.apply(entries));

    return entries.map(({ bytes }) => this.execute(bytes, 'COMMIT'));
  }

  /** Returns or throws what `apply` would for this command now, and leaves the database unchanged. */
  dryRun(command: Uint8Array): Result {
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
  private execute(command: Uint8Array, end: 'COMMIT' | 'ROLLBACK'): Uint8Array {
    const [name, argument] = decode<[string, never]>(command);
    if (!Object.hasOwn(this.operations, name)) {
      throw new Error(`The log has the unknown operation "${name}". Start this member with code that has it.`);
    }

    this.sql('BEGIN');
    try {
      const result = encode({ value: this.operations[name]!(this.sql, argument) });
      this.sql(end);
      return result;
    } catch (error) {
      this.rollBack();

      // A violation happens on every member. Another error, such as a full disk, may not, so it cannot be a result.
      const isViolation = error instanceof Violation || resultCodeOf(error) === SQLITE_CONSTRAINT;
      if (isViolation) return encode({ violation: (error as Error).message });
      if (error instanceof Error) error.message = `The operation "${name}" failed: ${error.message}`;
      throw error;
    }
  }

  private rollBack(): void {
    try {
      this.sql('ROLLBACK');
    } catch (error) {
      // SQLite may have ended the transaction already, as after INSERT OR ROLLBACK.
      if (resultCodeOf(error) !== SQLITE_ERROR) throw error;
    }
  }

  private nextPath(): string {
    return join(this.folder, `${++this.fileCount}.db`);
  }
}

/** Keeps a second start from deleting a running member's database. The lock ends with its process, even in a crash. */
function lockDirectory(dir: string): Database {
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
