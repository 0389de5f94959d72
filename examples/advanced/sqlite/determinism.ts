/**
 * Makes SQL fail if it calls a function whose result can differ between members (https://sqlite.org/deterministic.html).
 * Redefining the functions, unlike searching the SQL text, also covers defaults, triggers and bound parameters.
 */
import { DatabaseSync } from 'node:sqlite';
import type { Value } from './sqlite.ts';

const RANDOM_OR_CLOCK = ['random', 'randomblob', 'current_date', 'current_time', 'current_timestamp'];
const CONNECTION_HISTORY = ['changes', 'total_changes', 'last_insert_rowid'];
const DATE_FUNCTIONS = ['date', 'time', 'datetime', 'julianday', 'unixepoch', 'strftime', 'timediff'];

/** A connection that still has the original date functions. */
const builtIns = new DatabaseSync(':memory:');

export function refuseNondeterminism(db: DatabaseSync): void {
  for (const name of RANDOM_OR_CLOCK) db.function(name, { varargs: true }, () => refuse(name));
  for (const name of CONNECTION_HISTORY) db.function(name, {}, () => refuse(name, 'Use a RETURNING clause.'));
  for (const name of DATE_FUNCTIONS) {
    db.function(name, { varargs: true, deterministic: true }, (...values) => callDateFunction(name, values));
  }
}

function refuse(name: string, remedy = 'Compute the value in the HTTP handler, and pass it as an argument.'): never {
  throw new Error(`This call of ${name}() can differ between members. ${remedy}`);
}

/** Allows a computation on a given time, such as `date(?, '+14 days')`, but no use of the clock or the time zone. */
function callDateFunction(name: string, values: Value[]): Value {
  const [time = 'now', ...rest] = (name === 'strftime' ? values.slice(1) : values).map(String);
  if (/^(now|subsec|subsecond)$/i.test(time) || rest.some((value) => /^(now|localtime|utc)$/i.test(value))) {
    refuse(name);
  }

  const statement = builtIns.prepare(`SELECT ${name}(${values.map(() => '?').join()}) AS result`);
  // As a JavaScript number, an INTEGER would return to SQLite as a REAL.
  statement.setReadBigInts(true);
  return statement.all(...values)[0]!['result']!;
}
