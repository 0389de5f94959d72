/** Upgrades `@dsys/pbft/service` from the latest release and rolls it back, over TLS and with clients of both versions. */

import { join } from 'node:path';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { restoreReplica } from '@dsys/pbft/driver';
import { checkClusterFile, type PbftMember } from '@dsys/pbft/service';
import { expect, onTestFinished, test } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { apis } from './apis.ts';
import { extractCluster } from './archive.ts';
import { FOUR, NO_TIMEOUT_MS, THREE } from './clusters-0.0.0-beta.ts';
import { SEGMENT_BYTES } from './clusters-0.1.0.ts';
import { Tally } from './clusters-0.12.0.ts';
import { PBFT_VERSION } from './levels.ts';
import { HELD_PBFT_VERSIONS, RELEASED_PBFT_VERSION } from './releases.ts';
import { type Plan, RollingUpgrade, restartEach, Writes } from './rolling-upgrade.ts';
import { prepareUnused, unusedClusterFile } from './unused-pbft.ts';

/** Few slots, so that members of both versions must agree on many checkpoints. */
const CHECKPOINT_SLOTS = 8;

const FORMAT_VERSIONS = { released: RELEASED_PBFT_VERSION, current: PBFT_VERSION };

/** When the primary stops, the next member takes over. n1 restarts after n2, so each version leads the other. */
const ORDER = ['n2', 'n1', 'n3', 'n4'];

const ROLLBACK: Plan = {
  restarts: [
    ...restartEach(ORDER, { version: 'current', heldAt: RELEASED_PBFT_VERSION }),
    ...restartEach(FOUR, { version: 'released' }),
  ],
};

/** Both versions serve at the held version, which rises after the last step, under load. */
const UPGRADE: Plan = { foundedAt: HELD_PBFT_VERSIONS[0], restarts: restartEach(ORDER, { version: 'current' }) };

const LIST = {
  types: { tally: Tally },
  state: { items: [] as string[], failures: 0, tally: new Tally() },
  commands: {
    add: ({ items }: { items: string[] }, item: string) => items.push(item),
    parse: (_: unknown, text: string) => JSON.parse(text),
    /** The format version decides whether the tally keeps its change, so members must switch at the same request. */
    fail(state: { failures: number; tally: Tally }, reason: string): never {
      state.failures++;
      state.tally.count++;
      throw new Error(reason);
    },
  },
  queries: { list: ({ items }: { items: string[] }) => items },
};

async function backupOf({ node }: PbftMember) {
  const backup = await node.backup();
  if (backup.outcome !== 'backed-up') throw new Error(backup.outcome);
  return { restoredFrom: backup.checkpoint, bytes: await buffer(backup.bytes) };
}

/** Restores a backup into current members, and reads it with a client of the release. */
async function restore({ restoredFrom, bytes }: Awaited<ReturnType<typeof backupOf>>, folder: string) {
  await extractCluster('0.5.0', 'pbft-unused', folder);
  const file = { ...unusedClusterFile(await freeAddresses(FOUR), CHECKPOINT_SLOTS), name: 'restored', restoredFrom };
  const common = (name: string) => ({ cluster: file, dir: join(folder, name), log() {} });
  const start = async (id: string) => {
    const storage = await apis.current.openLog(join(folder, id, 'log'), { segmentBytes: SEGMENT_BYTES });
    await restoreReplica(storage, Readable.from([bytes]), { cluster: checkClusterFile(file).cluster, id });
    await storage.close();
    return apis.current.replicateOnPbft({
      ...LIST,
      ...common(id),
      accept: () => true,
      nodeOptions: { threads: 0 },
    });
  };
  // Without n4's consent, the format version can only come from the backup.
  const members = await Promise.all(THREE.map(start));
  const client = await apis.released.connectToPbft<typeof LIST>({ ...common('alice'), timeoutMs: NO_TIMEOUT_MS });
  const items = await client.query.list().finally(() => Promise.all([client, ...members].map((each) => each.close())));
  return { items, formatVersion: members[0]!.formatVersion };
}

test.each([
  ['an upgrade and a rollback', ROLLBACK, RELEASED_PBFT_VERSION],
  ['an upgrade and a rise from a held format version', UPGRADE, PBFT_VERSION],
])('%s lose and repeat no call, and their backups restore', async (_, plan, lastVersion) => {
  const writes = new Writes();
  const cluster = await RollingUpgrade.start(plan, {
    ids: FOUR,
    prepare: prepareUnused,
    start: ({ version, heldAt }, { members, dir, log }) =>
      apis[version].replicateOnPbft({
        ...LIST,
        maxFormatVersion: heldAt,
        accept: () => true,
        cluster: unusedClusterFile(members, CHECKPOINT_SLOTS),
        dir,
        log,
        nodeOptions: { threads: 0 },
      }),
    formatLevel: { ...FORMAT_VERSIONS, of: (member) => member.formatVersion },
    workers: () => [],
  });

  const readers = new Map<string, () => Promise<string[]>>();
  for (const [version, name] of [
    ['released', 'alice'],
    ['current', 'bob'],
  ] as const) {
    const client = await apis[version].connectToPbft<typeof LIST>({
      cluster: unusedClusterFile(cluster.addresses, CHECKPOINT_SLOTS),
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
    const builtIn = { name: 'CommandFailed', cause: { name: 'SyntaxError' } };
    cluster.addWorker(`${version} client`, () => expect(client.call.parse('{')).rejects.toMatchObject(builtIn));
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

  await cluster.expectFormatLevel();
  await awaitCheckpoint();
  const earlyItems = await readers.get('released client')!();
  const earlyBackup = await backupOf(cluster.members.get('n1')!);

  // The others discard their log at the checkpoint, so the member that was down needs a state transfer.
  await cluster.run(async () => {
    await awaitCheckpoint();
    await expectLists();
    await cluster.until(() => [...cluster.members.values()].every((member) => member.health().ready));
  }, awaitCheckpoint);
  await cluster.stopLoad();
  await expectLists();
  for (const { id, node } of cluster.members.values())
    expect(
      node.health().reasons.map(({ code }) => code),
      id,
    ).not.toContain('state-diverged');

  const early = await restore(earlyBackup, join(cluster.folder, 'early'));
  expect(early.items.slice(0, earlyItems.length)).toEqual(earlyItems);
  const late = await restore(await backupOf(cluster.members.get('n1')!), join(cluster.folder, 'late'));
  await writes.expectStored('the restored cluster', async () => late.items);
  expect([early.formatVersion, late.formatVersion]).toEqual([plan.foundedAt ?? RELEASED_PBFT_VERSION, lastVersion]);
});
