/** A rolling upgrade of `@dsys/pbft/service` from release 94422cc9, over TLS and with clients of both versions. */
import { join } from 'node:path';
import type { ClusterFile } from '@dsys/pbft/service';
import { expect, onTestFinished, test } from 'vitest';
import { apis } from './apis-94422cc9.js';
import { extractCluster, frozenFile } from './archive.js';
import { FOUR } from './clusters-89dfd511.js';
import { createLog, type Deployment, NO_TIMEOUT_MS, type Plan, RollingUpgrade, Writes } from './rolling-upgrade.js';

const RELEASED: Deployment = { version: 'released' };
const CURRENT: Deployment = { version: 'current' };

/**
 * When the primary stops, the next member takes over. So n2 leads members of the release after the second step, and n3
 * leads current members after the fourth. In the last step, a member reopens what the upgraded cluster has written.
 */
const UPGRADE: Plan = {
  apis,
  createdBy: 'released',
  steps: [
    ['n2', CURRENT],
    ['n1', CURRENT],
    ['n2', RELEASED],
    ['n2', CURRENT],
    ['n3', CURRENT],
    ['n4', CURRENT],
    ['n2', CURRENT],
  ],
};

/** Few slots, so that members of both versions must agree on many checkpoints. */
const CHECKPOINT_SLOTS = 8;

const LIST = {
  state: { items: [] as string[] },
  commands: {
    add: ({ items }: { items: string[] }, item: string) => items.push(item),
    fail(_: unknown, reason: string): never {
      throw new Error(reason);
    },
  },
  queries: { list: ({ items }: { items: string[] }) => items },
};

/** The frozen output of `dsys pbft init`, with other addresses. */
function clusterFile(addresses: Readonly<Record<string, string>>): ClusterFile {
  const file = JSON.parse(`${frozenFile('0.5.0', 'pbft-unused/cluster.json')}`) as ClusterFile;
  const replicas = file.replicas.map((replica) => ({ ...replica, address: addresses[replica.id]! }));
  return { ...file, replicas, checkpointSlots: CHECKPOINT_SLOTS };
}

test('an upgrade with a rollback of one member loses and repeats no call, and checkpoints stay stable', async () => {
  const writes = new Writes();
  const cluster = await RollingUpgrade.start(UPGRADE, {
    ids: FOUR,
    async prepare(folder) {
      await extractCluster('0.5.0', 'pbft-unused', folder);
      for (const id of FOUR) await createLog(UPGRADE, join(folder, id, 'log'));
    },
    start: ({ version }, { members, dir, log }) =>
      apis[version].replicateOnPbft({
        ...LIST,
        accept: () => true,
        cluster: clusterFile(members),
        dir,
        log,
        nodeOptions: { threads: 0 },
      }),
    workers: () => [],
  });

  const readers = new Map<string, () => Promise<string[]>>();
  for (const [version, name] of [
    ['released', 'alice'],
    ['current', 'bob'],
  ] as const) {
    const client = await apis[version].connectToPbft<typeof LIST>({
      cluster: clusterFile(cluster.addresses),
      dir: join(cluster.folder, name),
      timeoutMs: NO_TIMEOUT_MS,
      log() {},
    });
    onTestFinished(() => client.close());
    // Checkpoints sign the cached replies, so the load has every kind: results, failures and the results of queries.
    const failure = { name: 'CommandFailed', message: expect.stringContaining('on purpose') };
    cluster.addWorker(`${version} client`, writes.operation(client.call.add));
    cluster.addWorker(`${version} client`, () => expect(client.call.fail('on purpose')).rejects.toMatchObject(failure));
    cluster.addWorker(`${version} client`, client.query.list);
    readers.set(`${version} client`, client.query.list);
  }

  const statuses = () => Array.from(cluster.members.values(), ({ node }) => node.status());
  /** Waits until all running members have a stable checkpoint after every slot that has been executed so far. */
  async function awaitCheckpoint(): Promise<void> {
    const slot = Math.max(...statuses().map(({ executed }) => executed));
    await cluster.until(() => statuses().every(({ stable, executed }) => stable > slot && executed >= stable));
  }
  async function expectLists(): Promise<void> {
    for (const [name, read] of readers) await writes.expectStored(name, read);
    for (const { id, isVoter } of statuses()) expect(isVoter, id).toBe(true);
  }

  // The others discard their log at the checkpoint, so the member that was down needs a state transfer.
  await cluster.run(async () => {
    await awaitCheckpoint();
    await expectLists();
  }, awaitCheckpoint);
  await cluster.stopLoad();
  await expectLists();
  for (const { id, node } of cluster.members.values())
    expect(
      node.health().reasons.map(({ code }) => code),
      id,
    ).not.toContain('state-diverged');
});
