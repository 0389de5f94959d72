import { setTimeout as sleep } from 'node:timers/promises';
import type { EtcdMember, MemberStatus } from '@dsys/kv/etcd-client';
import { Option } from 'commander';
import { type CommandSpec, numberOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { showText } from '../../shared/key.ts';
import type { Found } from '../../shared/operators.ts';
import { reportStatus } from '../../shared/status.ts';
import { byteSize, count, plural } from '../../shared/table.ts';
import { type ConnectionOptions, connectionOptions, withClient } from './connection.ts';
import { collectStatuses, type Reading, type Survey } from './member-statuses.ts';
import { hexOf, writeDocument } from './output.ts';

interface Status extends Pick<MemberStatus, 'revision' | 'term' | 'commitIndex' | 'appliedIndex' | 'sizeBytes'> {
  readonly kind: 'dsys-kv-status';
  readonly version: 1;
  /** The member's name, or else its number. */
  readonly id: string;
  readonly memberId: string;
  readonly clusterId: string;
  readonly role: 'leader' | 'follower' | 'learner';
  readonly leader: string | null;
  readonly etcdVersion: string;
  /** Number of entries that any member knows to be committed, and this one has not applied. */
  readonly lag: number;
  readonly health: {
    readonly live: true;
    readonly ready: boolean;
    readonly reasons: readonly { readonly detail: string }[];
    readonly warnings: readonly { readonly code: 'warning'; readonly detail: string }[];
  };
}

/** An unreachable member has an `id` if it is known. */
type Row = Found<Status> & { readonly id?: string | undefined };

interface StatusOptions extends ConnectionOptions {
  readonly watch?: true;
  readonly interval: number;
  readonly failOnWarning?: true;
}

const CLEAR_SCREEN = '\u001b[H\u001b[J';

/** `dsys kv status`: shows the state of every member. */
export const statusCommand: CommandSpec<StatusOptions> = {
  name: 'status',
  summary: 'show every member’s role, lag and health',
  description:
    'One endpoint is enough: the other members are found through it, and get a quarter of --timeout to respond. The lag is the ' +
    'number of committed log entries that a member has not applied. Exits with 1 if a listed endpoint is unreachable, is not ready ' +
    'or has an alarm, or if the endpoints belong to different clusters. For a cluster without an etcd endpoint, use dsys raft status.',
  options: [
    new Option('--fail-on-warning', 'also exit with 1 if any member has a warning, is unreachable or is not ready'),
    new Option('--watch', 'repeat until Ctrl-C, or until --fail-on-warning fails'),
    numberOption('--interval <seconds>', 'pause between updates; implies --watch', 0.1, 86_400)
      .default(2)
      .implies({ watch: true }),
    ...connectionOptions(),
  ],
  json: 'one JSON object per listed endpoint: kind "dsys-kv-status"; with "otherMembers", and "problem" if it is unreachable',
  examples: [
    ['dsys kv status --endpoints 10.0.0.1:2379 --fail-on-warning', 'is the whole cluster healthy?'],
    ['dsys kv status --endpoints 10.0.0.1:2379 --watch', 'follow a rolling restart'],
  ],
  run: (context, { json = false, watch, interval, failOnWarning, ...connection }) =>
    withClient(
      context,
      connection,
      async (kv, settings) => {
        for (let members: readonly EtcdMember[] = []; ;) {
          const found = await collectStatuses(kv, settings, members);
          members = found.members;
          const [listed, others] = rowsOf(found);
          const all = [...listed, ...others];
          if (watch && !json) await startUpdate(context);
          await (json ? writeDocuments(context, listed, others) : writeTable(context, all, members));
          if (failOnWarning && !all.every(isHealthy)) return EXIT.finding;
          // Scripts check one member by listing only its endpoint, so the others do not count.
          if (!watch) return listed.every(({ status }) => status?.health.ready) ? EXIT.ok : EXIT.finding;
          await sleep(interval * 1000, undefined, { signal: context.signal });
        }
      },
      EXIT.finding,
    ),
};

const isHealthy = ({ status }: Row): boolean => status?.health.ready === true && status.health.warnings.length === 0;

function rowsOf({ members, listed, others }: Survey): [listed: Row[], others: Row[]] {
  const committed = Math.max(...[...listed, ...others].map(({ status }) => status?.commitIndex ?? 0));

  const rowOf = (reading: Reading): Row => {
    const { url } = reading;
    if (reading.status !== null) return { url, status: statusOf(reading.status, members, committed) };
    const { member, problem } = reading;
    return {
      url,
      status: null,
      problem: showText(problem, 400),
      id: member && showText(member.name || hexOf(member.id)),
    };
  };

  return [listed.map(rowOf), others.map(rowOf)];
}

/** An update replaces the previous one on a terminal, and follows it in a file. */
function startUpdate(context: Context): Promise<void> {
  const { stdout, env } = context.io;
  return context.write(`${stdout.isTTY && env['TERM'] !== 'dumb' ? CLEAR_SCREEN : '\n'}${new Date().toISOString()}\n`);
}

async function writeDocuments(context: Context, listed: readonly Row[], others: readonly Row[]): Promise<void> {
  const fieldsOf = (row: Row): object => (row.status === null ? row : { ...row.status, url: row.url });
  for (const row of listed) {
    await writeDocument(context, 'status', { ...fieldsOf(row), otherMembers: others.map(fieldsOf) });
  }
}

async function writeTable(context: Context, rows: readonly Row[], members: readonly EtcdMember[]): Promise<void> {
  const hasLag = rows.length > 1;
  const numbers = ['term', 'revision', 'size', ...(hasLag ? ['lag'] : [])];

  // The table names an unreachable row by its `url`.
  const named = rows.map((row) => ({ ...row, url: row.id ?? row.url }));
  const reached = rows.flatMap(({ status }) => status ?? []);
  await reportStatus<Status>(context, { family: 'kv', json: false }, named, {
    head: headOf(reached, members),
    isAgreed: true, // The client reports an endpoint of another cluster as a problem.
    columns: [{ title: 'member' }, { title: 'role' }, ...numbers.map((title) => ({ title, align: 'right' }) as const)],
    row: ({ id, role, term, revision, sizeBytes, lag }) => [
      id,
      role,
      count(term),
      count(revision),
      byteSize(sizeBytes),
      ...(hasLag ? [count(lag)] : []),
    ],
  });
}

function headOf(all: readonly Status[], members: readonly EtcdMember[]): string {
  const latest = all.toSorted((a, b) => b.term - a.term || +(b.leader !== null) - +(a.leader !== null))[0];
  if (latest === undefined) return 'no endpoint can be reached';
  const size = members.length === 0 ? '' : `, ${plural(members.length, 'member')}`;
  return `cluster ${latest.clusterId}: ${latest.leader === null ? 'NO LEADER' : `leader ${latest.leader}`}${size}`;
}

/** Our members mark the entries of `errors` that do not affect readiness. */
const WARNING = 'warning: ';

/** The server's texts are escaped here, so that the JSON is safe for a terminal too. */
function statusOf(status: MemberStatus, members: readonly EtcdMember[], committed: number): Status {
  const { memberId, leaderId, isLearner, revision, term, commitIndex, appliedIndex, sizeBytes } = status;
  const nameOf = (id: bigint): string => showText(members.find((member) => member.id === id)?.name || hexOf(id));
  const errors = status.errors.map((error) => showText(error.trim(), 1000));
  const reasons = errors.filter((error) => !error.startsWith(WARNING)).map((detail) => ({ detail }));
  const warnings = errors
    .filter((error) => error.startsWith(WARNING))
    .map((error) => ({ code: 'warning', detail: error.slice(WARNING.length) }) as const);

  return {
    kind: 'dsys-kv-status',
    version: 1,
    id: nameOf(memberId),
    memberId: hexOf(memberId),
    clusterId: hexOf(status.clusterId),
    role: leaderId === memberId ? 'leader' : isLearner ? 'learner' : 'follower',
    leader: leaderId === null ? null : nameOf(leaderId),
    etcdVersion: showText(status.version),
    revision,
    term,
    commitIndex,
    appliedIndex,
    lag: Math.max(0, committed - appliedIndex),
    sizeBytes,
    health: { live: true, ready: reasons.length === 0, reasons, warnings },
  };
}
