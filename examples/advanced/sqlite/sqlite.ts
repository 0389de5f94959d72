/** The values and error codes of `node:sqlite`. */

/** A BLOB is a `Uint8Array`. An INTEGER is read as a bigint only if a number cannot hold it exactly. */
export type Value = string | number | bigint | Uint8Array | null;
export type Row = Readonly<Record<string, Value>>;

export const SQLITE_VERSION = process.versions['sqlite']!;

export const SQLITE_ERROR = 1;
export const SQLITE_BUSY = 5;
export const SQLITE_CONSTRAINT = 19;
const SQLITE_TOOBIG = 18;
const SQLITE_MISMATCH = 20;
const SQLITE_RANGE = 25;

/** Returns SQLite's primary result code, which is the low byte of the extended one, or 0 for any other error. */
export const resultCodeOf = (error: unknown): number => ((error as { errcode?: number } | null)?.errcode ?? 0) & 0xff;

const STATEMENT_ERRORS = [SQLITE_ERROR, SQLITE_TOOBIG, SQLITE_CONSTRAINT, SQLITE_MISMATCH, SQLITE_RANGE];

/** Whether the database has failed, as with a damaged file, and not just one statement, as with a typo. */
export function isDatabaseFailure(error: unknown): boolean {
  const code = resultCodeOf(error);
  return code !== 0 && !STATEMENT_ERRORS.includes(code);
}
