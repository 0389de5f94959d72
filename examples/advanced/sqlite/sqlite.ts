/** Loads `node:sqlite`, and declares the part of it that this example uses, because the types of Node.js 20 lack it. */

export type Value = string | number | null;
export type Row = Readonly<Record<string, Value>>;

export interface Statement {
  all(...parameters: Value[]): Row[];
}

export interface Database {
  exec(sql: string): void;
  prepare(sql: string): Statement;
  close(): void;
}

const sqlite = process.getBuiltinModule('node:sqlite') as { DatabaseSync: new (path: string) => Database } | undefined;
if (sqlite === undefined) {
  // These versions were the first without --experimental-sqlite (https://nodejs.org/api/sqlite.html).
  console.error(`This example needs node:sqlite, which Node.js ${process.versions.node} lacks.`);
  console.error('Run it on Node.js 22.13 or later, except 23.0 to 23.3.');
  process.exit(1);
}

export const { DatabaseSync } = sqlite;

export const SQLITE_BUSY = 5;
export const SQLITE_CONSTRAINT = 19;

/** Returns SQLite's primary result code, which is the low byte of the extended one, or 0 for any other error. */
export const resultCodeOf = (error: unknown): number => ((error as { errcode?: number }).errcode ?? 0) & 0xff;
