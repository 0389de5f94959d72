/** Known anomalies of real systems that `@dsys/chaos` must find, and controls in which it must find none. */
import { fileURLToPath } from 'node:url';
import { type Cluster, cluster, type FaultContext, type NodeOptions, type RecordResult } from '@dsys/chaos';
import { Bundles, ETCD, POSTGRES, type Program, pathOf, testWith } from '@dsys/machine-kit';
import { test } from 'vitest';
import { isolateEach, testReads } from '../../../examples/testing/kv-under-faults/reads.ts';
import { testLock } from '../../../examples/testing/paused-lock/scenario.ts';
import { startPostgres, testIsolation } from '../../../examples/testing/postgres-isolation/postgres.ts';
import { SERVER, testRedlock, testSentinel } from './chaos-valkey.ts';

type Case = readonly [name: string, needs: Program, run: () => Promise<RecordResult>];

export const ANOMALIES: readonly (readonly [anomaly: string, ...Case])[] = [
  ['lost-update', 'PostgreSQL at read committed', POSTGRES, () => isolation('read committed')],
  ['G2-item', 'PostgreSQL at repeatable read', POSTGRES, () => isolation('repeatable read')],
  ['lost-write', 'PostgreSQL killed with synchronous_commit=off', POSTGRES, () => crash('off')],
  ['lost-write', 'Sentinel with an isolated primary', SERVER, () => testSentinel({})],
  ['two-holders', 'Redlock restarted without persistence', SERVER, () => testRedlock()],
  ['lost-write', 'a lock whose holder is paused', SERVER, () => lock({})],
  ['not-linearizable', 'etcd partitioned with serializable reads', ETCD, () => etcd('stale')],
];

export const CONTROLS: readonly Case[] = [
  ['PostgreSQL at serializable', POSTGRES, () => isolation('serializable')],
  ['PostgreSQL killed with synchronous_commit=on', POSTGRES, () => crash('on')],
  ['Sentinel without a fault', SERVER, () => testSentinel({ isolates: false })],
  ['Redlock restarted with appendfsync always', SERVER, () => testRedlock('appendonly yes', 'appendfsync always')],
  // A busy machine pauses processes too, so this lock needs a long TTL.
  ['a lock whose holder is not paused', SERVER, () => lock({ shouldPause: false, ttlMs: 30_000 })],
  ['etcd partitioned with default reads', ETCD, () => etcd('default')],
];

/** Like `testWith`. Sentinel and etcd advertise their addresses, so their partitions need Linux. */
export const testCase: typeof testWith = (programs, name, run, timeoutMs) => {
  if (/Sentinel|etcd/.test(name) && process.platform !== 'linux') test.skipIf(true)(`${name} (needs Linux)`, run);
  else testWith(programs, name, run, timeoutMs);
};

const closing = (system: Cluster, result: Promise<RecordResult>) => result.finally(() => system.close());

async function isolation(level: Parameters<typeof testIsolation>[1]): Promise<RecordResult> {
  const system = await startPostgres();
  return closing(system, testIsolation(system, level));
}

async function crash(synchronousCommit: 'on' | 'off'): Promise<RecordResult> {
  const system = await startPostgres(`synchronous_commit=${synchronousCommit}`);
  async function faults({ progress }: FaultContext): Promise<void> {
    for (let i = 0; i < 2; i++) {
      await progress(50);
      await system.kill('db');
      await system.start('db');
    }
  }
  return closing(system, testIsolation(system, 'serializable', { faults, clients: 3, intervalMs: 30 }));
}

let programs: Bundles | undefined;

function lock(settings: { shouldPause?: boolean; ttlMs?: number }): Promise<RecordResult> {
  programs ??= new Bundles(fileURLToPath(new URL('../../../examples/testing/paused-lock', import.meta.url)), [
    'node.ts',
  ]);
  const service = [process.execPath, ...programs.argv('node.ts')];
  return testLock({ service, mode: 'unfenced', server: pathOf(SERVER), ...settings });
}

async function etcd(reads: 'default' | 'stale'): Promise<RecordResult> {
  const member: NodeOptions<string, 'peer'> = {
    command: ({ id, dir, listenPort, address, ports }, nodes) => [
      pathOf(ETCD),
      `--name=${id}`,
      `--data-dir=${dir}`,
      `--listen-client-urls=http://127.0.0.1:${listenPort}`,
      `--advertise-client-urls=http://${address}`,
      `--listen-peer-urls=http://127.0.0.1:${ports.peer.listenPort}`,
      `--initial-advertise-peer-urls=http://${ports.peer.address}`,
      `--initial-cluster=${Object.values(nodes).map((node) => `${node.id}=http://${node.ports.peer.address}`)}`,
      '--election-timeout=500',
    ],
    ready: /ready to serve client requests/,
  };
  const system = await cluster({ ports: ['peer'], nodes: { n1: member, n2: member, n3: member } });
  return closing(system, testReads(system, reads, { faults: isolateEach }));
}
