/** One member of a `FailoverCluster`. It loads its service from the `dist` folders of a checkout. */
import { subscribe } from 'node:diagnostics_channel';
import type { Socket } from 'node:net';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as Kv from '@dsys/kv';
import type * as EtcdServer from '@dsys/kv/etcd-server';
import type * as Raft from '@dsys/raft/service';
import { sleep, until } from './waiting.ts';

export interface Setup {
  readonly service: 'kv' | 'raft' | 'paxos';
  readonly checkout: string;
  readonly id: string;
  readonly dir: string;
  readonly members: Record<string, string>;
  /** Enables TLS. */
  readonly secret: string | undefined;
  readonly nodeOptions: object;
}

const { service, checkout, ...given } = JSON.parse(process.argv[2]!) as Setup;
const load = <T>(entry: string): Promise<T> =>
  import(pathToFileURL(join(checkout, 'packages', service, 'dist', `${entry}.js`)).href);
process.on('disconnect', () => process.exit(0));

const sockets = new Set<Socket>();
for (const channel of ['net.client.socket', 'net.server.socket'])
  subscribe(channel, (message) => {
    const { socket } = message as { socket: Socket };
    sockets.add(socket);
    socket.once('close', () => sockets.delete(socket));
  });

async function open() {
  const options = { ...given, name: 'failover', log() {} };
  if (service === 'kv') {
    const kv = await (await load<typeof Kv>('index')).openKv(options);
    return { kv, node: kv.node, write: (value = 'value'): Promise<unknown> => kv.put('key', value) };
  }
  const { replicate } = await load<typeof Raft>('service');
  const db = await replicate({
    ...options,
    state: { count: 0 },
    commands: { add: (state, _value: string) => ++state.count },
  });
  return { node: db.node, write: (value = ''): Promise<unknown> => db.call.add(value) };
}

const { kv, node, write } = await open();
const leases: Kv.Lease[] = [];
let electionsWon = 0;
let blocking: NodeJS.Timeout | undefined;
node.on('role', ({ role }) => {
  if (role === 'leader') electionsWon++;
});

const jobs = {
  write: async (bytes = 1) => void (await write('x'.repeat(bytes))),
  transferLeadership: async (to: string) => void (await node.transferLeadership(to)),
  async status() {
    const { leader, term, ballot } = node.status() as { leader: string | null; term?: number; ballot?: object };
    return { leader, epoch: JSON.stringify(term ?? ballot), electionsWon };
  },

  /** On kv: serves etcd's API, and closes gracefully at SIGTERM. */
  async serveEtcd(listen: string) {
    await (await load<typeof EtcdServer>('etcd-server')).serveEtcd(kv!, { listen });
    process.on('SIGTERM', () => kv!.close().then(() => process.exit(0)));
  },

  /** On kv: keeps this many leases alive from now on. */
  async holdLeases(count: number) {
    while (leases.length < count) {
      const batch = Array.from({ length: Math.min(100, count - leases.length) }, () => kv!.lease());
      leases.push(...(await Promise.all(batch)));
    }
  },
  lostLeases: async () => leases.filter(({ signal }) => signal.aborted).length,

  /** Writes continuously, kills or freezes the leader meanwhile, and returns the duration of the longest write. */
  async writeThroughKill(pid: number, signal: 'SIGKILL' | 'SIGSTOP' = 'SIGKILL') {
    let isKilled = false;
    void sleep(30).then(() => (isKilled = process.kill(pid, signal)));
    let longestMs = 0;
    for (let writesAfterKill = 0; writesAfterKill < 2;) {
      if (isKilled) writesAfterKill++;
      const startMs = performance.now();
      await write();
      longestMs = Math.max(longestMs, performance.now() - startMs);
    }
    return longestMs;
  },

  /** On the leader: resets all connections, waits until every follower has responded again, and returns their number. */
  async resetConnections() {
    const connected = [...sockets].filter(({ readyState }) => readyState === 'open');
    for (const socket of connected) socket.resetAndDestroy();
    await sleep(5); // Responses that had already arrived must not count.
    const resetAt = performance.now();
    await until('the followers reconnect', () =>
      node.status().followers.every(({ silentMs }) => silentMs + 2 < performance.now() - resetAt),
    );
    return connected.length;
  },

  /** Blocks the event loop half of the time, `blockMs` at a time. It takes no processor time from the other members. */
  async keepBusy(blockMs: number) {
    clearTimeout(blocking);
    const schedule = (): void => {
      blocking = setTimeout(block, 2 * blockMs * Math.random());
    };
    const block = (): void => {
      Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, blockMs);
      schedule();
    };
    if (blockMs > 0) schedule();
  },
};

export type Jobs = typeof jobs;

process.on('message', async ([name, ...args]: [keyof Jobs, ...unknown[]]) => {
  process.send!({ result: await (jobs[name] as (...args: unknown[]) => Promise<unknown>)(...args) });
});
process.send!({});
