/**
 * Runs the application's SQL in full, or refuses it.
 *
 * SQLite compiles only the first statement of a text, and the driver drops the rest without an error
 * (https://sqlite.org/c3ref/prepare.html). The statement's `sourceSQL` shows where it ended.
 */
import type { DatabaseFile } from './database-file.ts';
import type { Row, Value } from './sqlite.ts';

/** Spaces, comments and empty statements at the start of a text. */
const FILLER = /^(?:[\s;]|--[^\n]*|\/\*.*?(?:\*\/|$))*/s;

/** Statements that would act outside the transaction, or on this member's connection alone, with the remedy for each. */
const REFUSED: readonly (readonly [RegExp, string])[] = [
  [
    /^(begin|commit|end|rollback(?!\s+(transaction\s+)?to\b))\b/i,
    'Remove it, because each operation and migration already runs in a transaction.',
  ],
  // This pragma does nothing inside a transaction (https://sqlite.org/foreignkeys.html, section 2).
  [
    /^pragma\s+foreign_key(s|_check)\b/i,
    'Remove it, and use a migration, which turns foreign keys off and checks them.',
  ],
  // Some pragmas take effect as they are compiled, and unknown ones are ignored (https://sqlite.org/pragma.html).
  [/^pragma\b/i, 'Set pragmas in database-file.ts, and read them with functions such as pragma_table_info().'],
  [
    /^(attach|detach|create\s+temp(orary)?|create\s[^(;]*\stemp\s*\.)\b/i,
    'Use an ordinary table, because snapshots contain only the main database.',
  ],
];

/** Runs a text that has exactly one statement, and returns its rows. */
export function runStatement(file: DatabaseFile, text: string, parameters: Value[]): Row[] {
  const [statement, rest] = splitFirst(file, text);
  if (rest !== '') throw new Error(`Pass one statement to each call of sql(). The second one is: ${firstLine(rest)}`);
  return file.run(statement, parameters);
}

/** Runs all statements of a text. Each is compiled only after the previous one, whose tables it may need, has run. */
export function runScript(file: DatabaseFile, text: string): void {
  let rest = text.replace(FILLER, '');
  while (rest !== '') {
    const [statement, next] = splitFirst(file, rest);
    file.run(statement);
    rest = next;
  }
}

/** Returns the first statement of a text, and the statements after it. */
function splitFirst(file: DatabaseFile, text: string): [string, string] {
  const statements = text.replace(FILLER, '');
  if (statements === '') throw new Error('The SQL is empty. Pass one statement to each call of sql().');

  const remedy = REFUSED.find(([pattern]) => pattern.test(statements))?.[1];
  if (remedy !== undefined) throw new Error(`"${firstLine(statements)}" cannot be replicated. ${remedy}`);

  const first = file.prepare(statements).sourceSQL;
  return [first, statements.slice(first.length).replace(FILLER, '')];
}

const firstLine = (text: string): string => text.split('\n', 1)[0]!.trim();
