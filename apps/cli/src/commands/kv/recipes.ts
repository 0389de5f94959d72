/** Shows the jobs, locks and services in a store. Other programs wrote their names and records, so all text is escaped. */
import type { ContenderInfo, JobInfo, LockInfo, ServiceInfo } from '@dsys/kv';
import type { CommandSpec } from '../../shared/command.ts';
import { EXIT } from '../../shared/exit.ts';
import { showKey, showText } from '../../shared/key.ts';
import { table } from '../../shared/table.ts';
import { type ConnectionOptions, connectionOptions, withClient } from './connection.ts';
import { entryJson, hexOf, writeDocument } from './output.ts';

const PREFIX = ['[prefix]', 'scan only the keys with this prefix, which is faster in a large store'] as const;
const NONE = '–';
const JOB_COLUMNS = [
  'job',
  'schedule',
  'last tick',
  'outcome',
  'attempt',
  'instance',
  'started',
  'duration',
  'last success',
].map((title) => ({ title }));
const LOCK_COLUMNS = ['lock', 'limit', 'state', 'instance', 'token', 'lease'].map((title) => ({ title }));
const SERVICE_COLUMNS = ['service', 'instance', 'lease', 'value'].map((title) => ({ title }));

/** `dsys kv jobs`: lists the scheduled jobs. */
export const jobsCommand: CommandSpec<ConnectionOptions> = {
  name: 'jobs',
  summary: 'list the scheduled jobs and their last runs',
  description:
    'Lists the jobs of cron() and kv.every(), each with its current or last run, followed by the errors of those runs. ' +
    'Times are in UTC.',
  operands: [PREFIX],
  options: connectionOptions(),
  json: 'one JSON object per job: kind "dsys-kv-job"',
  examples: [['dsys kv jobs', 'see whether last night’s runs succeeded']],
  run: (context, { json, ...connection }, [prefix]) =>
    withClient(context, connection, async (kv) => {
      const jobs = await kv.listJobs({ prefix });
      if (json) {
        for (const job of jobs) await writeDocument(context, 'job', job);
      } else if (jobs.length === 0) {
        context.note('there are no jobs');
      } else {
        await context.write(table(context, JOB_COLUMNS, jobs.map(jobRow)) + jobs.map(errorLine).join(''));
      }
      return EXIT.ok;
    }),
};

const showTime = (ms: number | null): string => (ms === null ? NONE : new Date(ms).toISOString().replace(/\.\d+/, ''));

function jobRow({ name, schedule, lastTickMs, lastRun: run }: JobInfo): string[] {
  const job = [showText(name, 200), showText(schedule ?? NONE, 200), showTime(lastTickMs)];
  if (run === null) return JOB_COLUMNS.map((_, i) => job[i] ?? NONE);

  return [
    ...job,
    showText(run.outcome),
    `${run.attempt} of ${run.maxAttempts}`,
    showText(run.instance, 100),
    showTime(run.startedMs),
    run.durationMs === null ? NONE : `${run.durationMs / 1000} s`,
    showTime(run.lastSuccessMs),
  ];
}

const errorLine = ({ name, lastRun }: JobInfo): string =>
  lastRun?.error ? `\n${showText(name, 200)}: ${showText(lastRun.error, 500)}\n` : '';

/** `dsys kv locks`: lists holders and waiters. */
export const locksCommand: CommandSpec<ConnectionOptions> = {
  name: 'locks',
  summary: 'list the holders and waiters of locks and semaphores',
  description:
    'Prints one row per holder or waiter, in the order of the queue. Elections, running jobs and the locks of etcdctl count as locks. ' +
    'An instance is a member’s ID, a client’s HOST:PID, or a candidate’s value.',
  operands: [PREFIX],
  options: connectionOptions(),
  json: 'one JSON object per lock: kind "dsys-kv-lock"',
  examples: [['dsys kv locks migrations', 'find the instance that holds a lock']],
  run: (context, { json, ...connection }, [prefix]) =>
    withClient(context, connection, async (kv) => {
      const locks = await kv.listLocks({ prefix });
      if (json) {
        for (const lock of locks) await writeDocument(context, 'lock', lockJson(lock));
      } else if (locks.length === 0) {
        context.note('no lock is held');
      } else {
        await context.write(table(context, LOCK_COLUMNS, locks.flatMap(lockRows)));
      }
      return EXIT.ok;
    }),
};

function lockJson({ holders, waiters, ...lock }: LockInfo): object {
  const withHexLease = (contender: ContenderInfo): object => ({ ...contender, lease: hexOf(contender.lease) });
  return { ...lock, holders: holders.map(withHexLease), waiters: waiters.map(withHexLease) };
}

function lockRows({ name, limit, holders, waiters }: LockInfo): string[][] {
  const lock = [showText(name, 200), String(limit ?? NONE)];

  const row = (state: string, { instance, token, lease }: ContenderInfo): string[] => [
    ...lock,
    state,
    showText(instance, 100) || NONE,
    String(token),
    hexOf(lease),
  ];

  const rows = [
    ...holders.map((holder) => row(holder.slot === null ? 'holds' : `holds slot ${holder.slot}`, holder)),
    ...waiters.map((waiter) => row('waits', waiter)),
  ];
  return rows.length > 0 ? rows : [[...lock, 'free', NONE, NONE, NONE]];
}

/** `dsys kv services`: lists the registered instances. */
export const servicesCommand: CommandSpec<ConnectionOptions> = {
  name: 'services',
  summary: 'list the registered services and their instances',
  description:
    'Prints one row per instance that has called kv.register(). A registration is a key SERVICE/ID with a lease, so other keys ' +
    'of that form that have a TTL are listed too. Give a prefix to leave them out.',
  operands: [PREFIX],
  options: connectionOptions(),
  json: 'one JSON object per service: kind "dsys-kv-service"',
  examples: [['dsys kv services cache/', 'list the instances of the service cache']],
  run: (context, { json, ...connection }, [prefix]) =>
    withClient(context, connection, async (kv) => {
      const services = await kv.listServices({ prefix });
      if (json) {
        for (const service of services) await writeDocument(context, 'service', serviceJson(service));
      } else if (services.length === 0) {
        context.note('no service is registered');
      } else {
        await context.write(table(context, SERVICE_COLUMNS, services.flatMap(serviceRows)));
      }
      return EXIT.ok;
    }),
};

const serviceJson = ({ name, instances }: ServiceInfo): object => ({
  name,
  instances: instances.map((instance) => ({ id: instance.id, ...entryJson(instance) })),
});

const serviceRows = ({ name, instances }: ServiceInfo): string[][] =>
  instances.map(({ id, lease, value }) => [showText(name, 200), showText(id, 100), hexOf(lease), showKey(value, 200)]);
