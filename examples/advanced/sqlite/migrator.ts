/**
 * Runs each numbered migration once. Its log entry contains the SQL, so a member applies it even if its code is older.
 * The table `_migrations` records what has run.
 */
import { collapseSpaces } from './deployments.ts';
import type { Sql } from './state-machine.ts';

/** SQL scripts by number, starting at 1. */
export type Migrations = Readonly<Record<number, string>>;

export interface Migration {
  readonly number: number;
  readonly script: string;
}

/** Returns the migrations in order. It throws if their numbers have a gap. */
export const listMigrations = (migrations: Migrations): Migration[] =>
  Object.entries(migrations).map(([key, script], index) => {
    const number = index + 1;
    if (key !== String(number)) throw new Error(`Migration ${number} is missing before ${key}. Number them 1, 2, 3, …`);
    return { number, script };
  });

/**
 * The operation that runs a migration, and returns false if it had already run. The caller turns foreign keys off, so
 * that a table can be rebuilt (https://sqlite.org/lang_altertable.html#making_other_kinds_of_table_schema_changes).
 */
export function migrate(sql: Sql, { number, script }: Migration, runScript: (script: string) => void): boolean {
  sql('CREATE TABLE IF NOT EXISTS _migrations (number INTEGER PRIMARY KEY, script TEXT NOT NULL) STRICT');

  const original = sql('SELECT script FROM _migrations WHERE number = ?', number)[0]?.['script'];
  if (original === collapseSpaces(script)) return false;
  if (original !== undefined) {
    throw new Error(
      `It was edited after it had run. Undo the edit, and add a migration. The original is "${original}"`,
    );
  }

  runScript(script);
  checkForeignKeys(sql);
  sql('INSERT INTO _migrations VALUES (?, ?)', number, collapseSpaces(script));
  return true;
}

function checkForeignKeys(sql: Sql): void {
  const [orphan] = sql('SELECT * FROM pragma_foreign_key_check LIMIT 1');
  if (orphan === undefined) return;

  const { table, parent } = orphan;
  throw new Error(
    `It leaves rows of "${table}" that refer to missing rows of "${parent}". Update or delete them in it.`,
  );
}
