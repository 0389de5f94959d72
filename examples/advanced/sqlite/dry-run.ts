/**
 * Keeps a dry run inside its transaction. It runs on one member only, so anything that it committed would make that
 * member differ from the others.
 *
 * RAISE(ROLLBACK) and ON CONFLICT ROLLBACK end the transaction (https://sqlite.org/lang_conflict.html). If the operation
 * catches that error, each further statement would commit by itself.
 */
import type { DatabaseFile } from './database-file.ts';
import { resultCodeOf, SQLITE_ERROR } from './sqlite.ts';
import type { Sql } from './state-machine.ts';

const ENDED =
  'It continued after SQLite had rolled back its transaction. Use RAISE(ABORT) in place of RAISE(ROLLBACK), and ABORT ' +
  'in place of ROLLBACK in a conflict clause, or do not catch the error.';
const RETURNED = 'An operation called sql() after it had returned. Remove its promises and timers.';

/** Runs an operation in the open transaction. It throws if the operation continues after that transaction has ended. */
export function runInTransaction(file: DatabaseFile, sql: Sql, operation: (sql: Sql) => unknown): unknown {
  let hasEnded = false;
  let hasContinued = false;
  let hasReturned = false;

  const guardedSql: Sql = (text, ...parameters) => {
    if (hasReturned) throw new Error(RETURNED);
    hasContinued = hasEnded;
    if (hasContinued) throw new Error(ENDED);

    try {
      return sql(text, ...parameters);
    } catch (error) {
      hasEnded = !isInTransaction(file);
      throw error;
    }
  };

  try {
    const value = operation(guardedSql);
    hasContinued = hasEnded;
    if (hasContinued) throw new Error(ENDED);
    return value;
  } catch (error) {
    // The operation may have caught the refusal too, and thrown something else.
    throw hasContinued ? new Error(ENDED) : error;
  } finally {
    hasReturned = true;
  }
}

/** BEGIN fails inside a transaction. If it succeeds, the caller's ROLLBACK ends the new one. */
function isInTransaction(file: DatabaseFile): boolean {
  try {
    file.run('BEGIN');
    return false;
  } catch (error) {
    return resultCodeOf(error) === SQLITE_ERROR;
  }
}
