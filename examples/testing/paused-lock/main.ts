/**
 * Shows that a Redis lock loses updates when its holder is paused, and that a fencing token prevents it. It needs
 * `redis-server`.
 *
 *     node testing/paused-lock/main.ts [FOLDER FOR REPORTS]
 */
import { fileURLToPath } from 'node:url';
import { testLock } from './scenario.ts';

const reports = process.argv[2];
const service = [process.execPath, ...process.execArgv, fileURLToPath(new URL('node.ts', import.meta.url))];

for (const mode of ['unfenced', 'fenced'] as const) {
  const { summary } = await testLock({ service, mode, report: reports && `${reports}/${mode}.html` });
  console.log(`${mode} → ${summary}\n`);
}
