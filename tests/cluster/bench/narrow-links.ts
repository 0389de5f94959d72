/**
 * Makes a call of the maximum size on each member, over TCP through proxies that limit the bandwidth, and counts the
 * elections. With a baseline, the members in `--old` run that built checkout, and elections are tolerated.
 *
 *     npm run bench:narrow-links -- [--mbits 5] [--baseline FOLDER --old n1,n2] [raft|paxos …]
 */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { pathToFileURL } from 'node:url';
import { parseArgs } from 'node:util';
import { freePort } from '@dsys/machine-kit/ports';
import type * as Raft from '@dsys/raft/service';
import { sleep } from '../src/waiting.ts';
import { THIS_CHECKOUT } from './members.ts';

const IDS = ['n1', 'n2', 'n3'];
const CALL_BYTES = 2 ** 20 - 32;

const { values, positionals } = parseArgs({
  options: {
    mbits: { type: 'string', default: '5' },
    baseline: { type: 'string' },
    old: { type: 'string', default: 'n1' },
  },
  allowPositionals: true,
});

async function* throttle(chunks: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
  for await (const chunk of chunks) {
    await sleep(chunk.length / (125 * Number(values.mbits)));
    yield chunk;
  }
}

/** Returns the address of a proxy for a local port. It runs until the process exits. */
async function proxyTo(port: number): Promise<string> {
  const server = createServer({ noDelay: true }, (outer) => {
    const inner = connect({ host: '127.0.0.1', port, noDelay: true });
    void Promise.allSettled([pipeline(outer, throttle, inner), pipeline(inner, throttle, outer)]);
  });
  await once(server.listen(0, '127.0.0.1').unref(), 'listening');
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

async function startCluster(protocol: string, folder: string) {
  const ports = await Promise.all(IDS.map(() => freePort()));
  const members: Record<string, string> = {};
  for (const [i, id] of IDS.entries()) members[id] = await proxyTo(ports[i]!);
  const start = async (id: string, i: number) => {
    const checkout = values.baseline && values.old.includes(id) ? resolve(values.baseline) : THIS_CHECKOUT;
    const entry = pathToFileURL(join(checkout, 'packages', protocol, 'dist', 'service.js'));
    return ((await import(entry.href)) as typeof Raft).replicate({
      state: { bytes: 0 },
      commands: { add: (state, value: Uint8Array) => (state.bytes += value.length) },
      name: 'bench',
      id,
      members,
      listen: `127.0.0.1:${ports[i]}`,
      dir: join(folder, id),
      log() {},
    });
  };
  return Promise.all(IDS.map(start));
}

for (const protocol of positionals.length > 0 ? positionals : ['raft', 'paxos']) {
  const folder = await mkdtemp(join(tmpdir(), 'dsys-bench-'));
  const cluster = await startCluster(protocol, folder);
  try {
    await Promise.all(cluster.map((db) => db.call.add(new Uint8Array(1))));
    let roleChanges = 0;
    for (const { node } of cluster) node.on('role', () => roleChanges++);
    for (const db of cluster) {
      const [role, startMs] = [db.node.status().role, performance.now()];
      await db.call.add(new Uint8Array(CALL_BYTES));
      const tookMs = Math.round(performance.now() - startMs);
      console.log(`${protocol}, ${role} ${db.id}: ${tookMs} ms, ${roleChanges} role changes so far`);
    }
    if (roleChanges > 0 && values.baseline === undefined) process.exitCode = 1;
  } finally {
    await Promise.all(cluster.map((db) => db.close()));
    await rm(folder, { recursive: true, force: true });
  }
}
