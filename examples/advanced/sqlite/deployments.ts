/** A replicated record of the code that each member last started with, which reveals members that differ. */
import type { Sql } from './state-machine.ts';

export interface Deployment {
  readonly id: string;
  readonly sqliteVersion: string;
  readonly schema: string;
  readonly operationNames: readonly string[];
}

export const DEPLOYMENT_TABLES = `
  CREATE TABLE _deployments (id TEXT PRIMARY KEY, sqliteVersion TEXT NOT NULL, operationNames TEXT NOT NULL) STRICT;
  CREATE TABLE _first_schema (id INTEGER PRIMARY KEY, schema TEXT NOT NULL) STRICT;`;

export const collapseSpaces = (text: string): string => text.trim().replace(/\s+/g, ' ');

/**
 * The operation that each member submits when it starts. It is therefore the first one in the log, and stops a member
 * with an edited schema before that member applies any other.
 */
export function recordDeployment(sql: Sql, deployment: Deployment, localSchema: string): void {
  const { id, sqliteVersion, schema, operationNames } = deployment;

  sql('INSERT OR IGNORE INTO _first_schema VALUES (1, ?)', collapseSpaces(schema));
  const firstSchema = sql('SELECT schema FROM _first_schema')[0]!['schema'];
  if (firstSchema !== collapseSpaces(localSchema)) {
    throw new Error(
      'The schema was edited after the cluster was created. Undo the edit, and add a migration. ' +
        `To discard the data instead, use a new cluster name and directory. The original schema is "${firstSchema}"`,
    );
  }

  sql('REPLACE INTO _deployments VALUES (?, ?, ?)', id, sqliteVersion, JSON.stringify(operationNames));
}

/** Returns the records of current and former members. */
export const readDeployments = (sql: Sql): Omit<Deployment, 'schema'>[] =>
  sql('SELECT * FROM _deployments ORDER BY id').map(({ id, sqliteVersion, operationNames }) => ({
    id: String(id),
    sqliteVersion: String(sqliteVersion),
    operationNames: JSON.parse(String(operationNames)),
  }));
