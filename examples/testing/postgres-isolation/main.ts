/**
 * Shows the anomalies that each of PostgreSQL's isolation levels permits. It needs PostgreSQL, with `pg_config` on PATH.
 *
 *     node testing/postgres-isolation/main.ts [FOLDER FOR REPORTS]
 */
import { startPostgres, testIsolation } from './postgres.ts';

const reports = process.argv[2];
const system = await startPostgres();
try {
  for (const isolation of ['read committed', 'repeatable read', 'serializable'] as const) {
    const report = reports && `${reports}/${isolation.replace(' ', '-')}.html`;
    const { summary } = await testIsolation(system, isolation, { report });
    console.log(`${isolation} → ${summary}\n`);
  }
} finally {
  await system.close();
}
