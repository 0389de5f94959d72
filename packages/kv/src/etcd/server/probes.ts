/** The pages `/health`, `/livez` and `/readyz`, with etcd's checks and parameters (etcd, api/etcdhttp/health.go). */
import type { KvMember } from '../../driver/kv-member.ts';
import { JSON_TYPE } from './gateway.ts';
import { type Page, TEXT_TYPE } from './http.ts';

/** Returns the problem, or ''. */
type Check = () => string | Promise<string>;

const READ_TIMEOUT_MS = 2000;

/** Returns the pages by their path. */
export function probePages(member: KvMember): [string, Page][] {
  const running = (): string => (member.health().live ? '' : 'STOPPED');
  const readable = linearizableRead(member);

  async function problemOf(query: URLSearchParams): Promise<string> {
    const isAlarmed = member.backend.status().isFull && !query.getAll('exclude').includes('NOSPACE');
    const local = running() || (isAlarmed ? 'ALARM NOSPACE' : '');
    return local !== '' || query.get('serializable') === 'true' ? local : readable();
  }

  const health: Page = async (query) => {
    const reason = await problemOf(query);
    const body = JSON.stringify({ health: `${reason === ''}`, reason });
    return { status: reason === '' ? 200 : 503, type: JSON_TYPE, body };
  };

  return [
    ['/health', health],
    ...checkPages('/livez', { serializable_read: running }),
    ...checkPages('/readyz', {
      data_corruption: () => member.health().reasons.find(({ code }) => code === 'excluded')?.detail ?? '',
      serializable_read: running,
      linearizable_read: readable,
    }),
  ];
}

/** Concurrent probes share one read, so that they take no capacity from clients. */
function linearizableRead(member: KvMember): Check {
  let pending: Promise<string> | undefined;
  return () => {
    if (member.leader === null) return 'RAFT NO LEADER';
    pending ??= member.backend
      .sync({ timeoutMs: READ_TIMEOUT_MS })
      .then(
        () => '',
        (error: Error) => `RANGE ERROR:${error.message}`,
      )
      .finally(() => (pending = undefined));
    return pending;
  };
}

/** Returns a page for all checks, and one below it for each check. */
function checkPages(path: string, checks: Readonly<Record<string, Check>>): [string, Page][] {
  const pageOf =
    (names: readonly string[]): Page =>
    async (query) => {
      let report = '';
      let hasFailed = false;
      for (const name of names) {
        if (query.getAll('exclude').includes(name)) continue;
        const problem = await checks[name]!();
        report += problem === '' ? `[+]${name} ok\n` : `[-]${name} failed: ${problem}\n`;
        hasFailed ||= problem !== '';
      }
      if (hasFailed) return { status: 503, type: TEXT_TYPE, body: report };
      return { status: 200, type: TEXT_TYPE, body: `${query.has('verbose') ? report : ''}ok\n` };
    };

  const names = Object.keys(checks);
  return [[path, pageOf(names)], ...names.map((name): [string, Page] => [`${path}/${name}`, pageOf([name])])];
}
