/**
 * One of three instances of an application. Each embeds a member of the store and schedules the same job, and each
 * period's run happens on at most one of them.
 *
 *     node key-value/cron-job/worker.ts n1 data/n1 n1=127.0.0.1:7001 n2=127.0.0.1:7002 n3=127.0.0.1:7003
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { openKv, type Run } from '@dsys/kv';

const [id, dir, ...members] = process.argv.slice(2);
const kv = await openKv({
  name: 'cron',
  id,
  dir,
  members: Object.fromEntries(members.map((member) => member.split('='))),
});

async function writeReport({ tick, signal, guard }: Run): Promise<void> {
  console.log(`started ${tick}`);
  await sleep(300, undefined, { signal }); // Stands for the real work, which should stop when the signal aborts.
  // The guard rejects the write if this instance was paused and lost its lock. Send `token` to an external resource.
  const { succeeded } = await kv.txn({ if: [guard], do: [{ put: 'reports/latest', value: `${tick} by ${id}` }] });
  console.log(`${succeeded ? 'finished' : 'fenced'} ${tick}`);
}

// If an instance dies during a run, the job resumes once its lease has expired.
const schedule = kv.every('jobs/report', 500, writeReport, { ttlSeconds: 3 });

async function shutDown(): Promise<void> {
  await schedule.close();
  await kv.close();
}

process.on('SIGINT', shutDown).on('SIGTERM', shutDown);
