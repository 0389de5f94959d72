import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CommandSpec, integerOption } from '../../shared/command.ts';
import type { Context } from '../../shared/context.ts';
import { EXIT } from '../../shared/exit.ts';
import { table } from '../../shared/table.ts';
import { DEFAULT_PORT, ENDPOINTS_VARIABLE } from './connection.ts';
import { DevCluster, USAGE } from './dev-cluster.ts';
import { writeDocument } from './output.ts';
import { startErrorOf } from './serve.ts';
import { typedLines } from './typed-lines.ts';

/** `dsys kv dev`: runs a temporary cluster in this process. */
export const devCommand: CommandSpec<{ readonly port: number }> = {
  name: 'dev',
  summary: 'start a local cluster of three members, for development',
  description:
    'Runs three members on loopback, each with an etcd endpoint, and prints what to type next. A port that is in use is ' +
    'replaced by a free one. It prints leader changes, and reads the commands stop, start and restart from stdin, each followed by ' +
    'n1, n2, n3 or leader. Ctrl-C stops the cluster and deletes its data; to keep data, use dsys kv serve.',
  options: [
    integerOption('--port <n>', 'the first of three client ports, or 0 for any', 0, 65_533).default(DEFAULT_PORT),
  ],
  json: 'one JSON object when it is ready: kind "dsys-kv-dev"; events go to stderr',
  examples: [['dsys kv dev', 'start a cluster']],
  async run(context, { port, json = false }) {
    const cluster = new DevCluster(context, json);
    const controller = new AbortController();
    let folder: string | undefined;
    try {
      folder = await mkdtemp(join(tmpdir(), 'dsys-kv-dev-'));
      await cluster.start(folder, port);
      const announced = json
        ? writeDocument(context, 'dev', { endpoints: cluster.members.map(({ url }) => url), folder })
        : context.write(guide(context, cluster));
      announced.catch(() => undefined);
      await Promise.race([cluster.interact(typedLines(context.takeStdin(), controller.signal)), cluster.ended]);
      return await cluster.ended;
    } catch (error) {
      if (context.io.signal.aborted) return EXIT.ok;
      throw startErrorOf(error, {});
    } finally {
      controller.abort();
      await cluster.close();
      if (folder !== undefined) await rm(folder, { recursive: true, force: true });
    }
  },
};

function guide(context: Context, { members }: DevCluster): string {
  const endpoints = members.map(({ url }) => url);
  const rows = members.map(({ id, url }) => [id, url]);
  return `A cluster of three members is running. Ctrl-C stops it and deletes its data.

${table(context, [{ title: 'member' }, { title: 'endpoint' }], rows)}
In another terminal:

  export ${ENDPOINTS_VARIABLE}=${endpoints.join(',')}
  dsys kv put greeting hello
  dsys kv get greeting
  dsys kv status
  dsys kv watch "" --prefix

Clients of etcd's v3 API work too:

  etcdctl --endpoints ${endpoints[0]} get greeting

${USAGE}

`;
}
