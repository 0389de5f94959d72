/** The workloads and checks of rolling upgrades and rollbacks, with clients of both versions. */

import type { Kv, KvMember } from '@dsys/kv';
import { newFolder } from '@dsys/machine-kit';
import { expect, onTestFinished } from 'vitest';
import { freeAddresses } from './addresses.ts';
import { type Api, apis, VERSIONS, type Version } from './apis.ts';
import { NO_TIMEOUT_MS, THREE, until } from './clusters-0.0.0-beta.ts';
import { type Protocol, toJson, valueOfEveryType } from './clusters-0.1.0.ts';
import { LIST, upTo } from './clusters-0.8.0.ts';
import { Tally } from './clusters-0.12.0.ts';
import { FORMAT_LEVEL, MIN_FORMAT_LEVEL } from './levels.ts';
import { RELEASED_LEVEL } from './releases.ts';
import { type Plan, RollingUpgrade, Writes } from './rolling-upgrade.ts';

type Replicate = Api['replicateOnRaft'];

type LogMember = Pick<KvMember, 'id' | 'leader' | 'node' | 'on' | 'close'>;

/** A follower's snapshot discards all earlier entries. */
const NO_RETAINED_LOG = { keepBytes: 0 };

/**
 * Upgrades a cluster that has a log. Each restarted member must install a snapshot from the others, and then becomes
 * the leader, so that each version reads the other's snapshots and leads the other's followers.
 */
async function upgradeLog<M extends LogMember>(cluster: RollingUpgrade<M>, afterStep: (leader: M) => Promise<void>) {
  const members = () => [...cluster.members.values()];
  let snapshotIndex = 0;
  const makeLeader = (next: M) =>
    cluster.until(async () => {
      const leader = members().find((member) => member.leader === member.id);
      if (leader !== undefined && leader !== next) await leader.node.transferLeadership(next.id);
      return members().every((member) => member.leader === next.id);
    });
  async function compact({ node }: M): Promise<void> {
    await cluster.until(() => node.status().appliedIndex >= snapshotIndex);
    node.takeSnapshot();
    await cluster.until(() => node.status().snapshotIndex >= snapshotIndex);
  }
  /** A leader retains entries for a lagging follower, so a follower compacts its log and then takes over. */
  async function compactLog(): Promise<void> {
    const follower = members().find((member) => member.leader !== member.id)!;
    snapshotIndex = follower.node.status().appliedIndex;
    await compact(follower);
    await makeLeader(follower);
    // On a busy machine, an election can make the other member the leader again.
    await compact(members().find((member) => member !== follower)!);
  }
  await cluster.run(async (restarted) => {
    expect(restarted.node.status().snapshotIndex).toBeGreaterThanOrEqual(snapshotIndex);
    await makeLeader(restarted);
    await afterStep(restarted);
  }, compactLog);
}

export const replicateOf = (api: Api, protocol: Protocol) =>
  (protocol === 'raft' ? api.replicateOnRaft : api.replicateOnPaxos) as Replicate;

interface List {
  readonly items: string[];
  /** The version of `add` that ran for each item. */
  versions: string;
  /** The calls of `fail` that have kept their change. */
  failures: number;
  /** The changes of `dependOnLevel` that its format level has kept. */
  readonly kept: { byOriginal: number; byHeir: number };
  readonly tally: Tally;
  /** Makes the checksums depend on the encoding of every type. */
  readonly typed: unknown;
}
const addIn = (version: number) => (list: List, item: string) => {
  list.versions += version;
  return list.items.push(item);
};
const applicationWith = ({ original }: Api, first: number, ...later: number[]) => ({
  types: { tally: Tally },
  state: {
    items: [],
    versions: '',
    failures: 0,
    kept: { byOriginal: 0, byHeir: 0 },
    tally: new Tally(),
    typed: valueOfEveryType(),
  } as List,
  commands: {
    add: [addIn(first), ...later.map(addIn)] as unknown as readonly [ReturnType<typeof addIn>],
    fail(list: List): void {
      list.failures++;
      throw new Error('on purpose');
    },
    /** Members diverge if they switch to the rules of a new level at different entries. */
    dependOnLevel(list: List, isFailing: boolean): void {
      original(list).kept.byOriginal++;
      Object.create(list.kept).byHeir++;
      list.tally.count++;
      if (isFailing) throw new Error('on purpose');
    },
  },
  queries: { list: (list: List) => ({ ...list, tally: list.tally.count }) },
  checkIntervalMs: 200,
});

/** Checks that `replicate()` loses and repeats no call, and reports no divergence. */
export async function checkService(plan: Plan, protocol: Protocol): Promise<void> {
  const clientSecret = 'a secret that the clients of this test know too';
  const writes = new Writes();
  /** Concurrent calls share a log entry. */
  const inPairs = (add: (item: string) => Promise<number>) => {
    const write = writes.operation(add);
    return () => Promise.all([write(), write()]);
  };
  const cluster = await RollingUpgrade.start(plan, {
    start: (deployment, options) =>
      replicateOf(
        apis[deployment.version],
        protocol,
      )({
        maxFormatLevel: deployment.heldAt,
        ...applicationWith(apis[deployment.version], 1, ...(deployment.hasNewCommand ? [2] : [])),
        ...options,
        clientSecret,
        nodeOptions: NO_RETAINED_LOG,
      }),
    formatLevel: {
      released: RELEASED_LEVEL,
      current: FORMAT_LEVEL,
      of: (member) => member.status().formatLevel.active,
    },
    workers: (member) => [inPairs(member.call.add)],
  });
  const options = { name: 'upgrade', members: cluster.addresses, secret: clientSecret, timeoutMs: NO_TIMEOUT_MS };
  const readers = new Map<string, () => Promise<Omit<List, 'tally'>>>();
  for (const version of VERSIONS) {
    const client = await apis[version].connect<ReturnType<typeof applicationWith>>(options);
    onTestFinished(() => client.close());
    cluster.addWorker(`${version} client`, inPairs(client.call.add));
    cluster.addWorker(`${version} client`, () => expect(client.call.fail()).rejects.toThrow('on purpose'));
    cluster.addWorker(`${version} client`, async () => {
      await client.call.dependOnLevel(false);
      await expect(client.call.dependOnLevel(true)).rejects.toThrow('on purpose');
    });
    readers.set(`${version} client`, client.query.list);
  }

  async function expectLists(): Promise<void> {
    const members = Array.from(cluster.members, ([id, member]) => [id, member.query.list] as const);
    for (const [name, read] of [...readers, ...members]) {
      await writes.expectStored(name, async () => (await read()).items);
      expect(toJson((await read()).typed), name).toEqual(toJson(valueOfEveryType()));
    }
  }

  await upgradeLog(cluster, async () => {
    await expectLists();
    // It rejects on a member whose checksum differs from the majority's.
    for (const member of cluster.members.values()) await member.checkState();
  });
  const n1 = cluster.members.get('n1')!;
  await cluster.until(() => n1.read(({ versions }) => versions.endsWith('2')));
  await cluster.stopLoad();
  await expectLists();
  const list = await n1.query.list();
  expect(list.versions).toMatch(/^1+2+$/);
  expect(list.failures).toBe(0);
  await n1.checkState();
  for (const member of cluster.members.values()) {
    expect(await member.query.list()).toEqual(list);
    expect(member.health().warnings.map(({ code }) => code)).not.toContain('diverged');
  }
}

/** Checks that members of both versions detect a real divergence between them. */
export async function checkDivergence(protocol: Protocol): Promise<void> {
  const [addresses, folder] = [await freeAddresses(), newFolder('released-divergence-')];
  const diverged = new Set<string>();
  const start = async (id: string, version: Version, commandVersion = 1) => {
    const own = { name: 'divergence', id, dir: `${folder}/${id}`, members: addresses, log: () => undefined };
    const member = await replicateOf(
      apis[version],
      protocol,
    )({ ...applicationWith(apis[version], commandVersion), ...own, timeoutMs: NO_TIMEOUT_MS });
    onTestFinished(() => member.close());
    member.on('diverged', () => diverged.add(id));
    return member;
  };
  const [n1] = await Promise.all([start('n1', 'released'), start('n2', 'released'), start('n3', 'current', 9)]);
  await n1.call.add('item');
  await until(() => diverged.size === THREE.length);
  expect([...diverged].sort()).toEqual(THREE);
}

/** Checks that an upgraded member of a cluster with three states refuses, and that a repair reaches both versions. */
export async function checkDivergedUpgrade(protocol: Protocol, donor: string): Promise<void> {
  const [addresses, folder] = [await freeAddresses(), newFolder('released-diverged-')];
  const start = async (id: string, version: Version) => {
    const own = { name: 'diverged', id, dir: `${folder}/${id}`, members: addresses, log: () => undefined };
    const member = await replicateOf(
      apis[version],
      protocol,
    )({
      ...own,
      timeoutMs: NO_TIMEOUT_MS,
      checkIntervalMs: 100,
      state: { author: '' },
      commands: { sign: (state) => (state.author = id) },
    });
    onTestFinished(() => member.close());
    return member;
  };
  const members = await Promise.all(THREE.map((id) => start(id, 'released')));
  await until(() => members.every((member) => member.status().formatLevel.active === RELEASED_LEVEL));
  await members[0].call.sign();
  await until(() => members.every((member) => JSON.stringify(member.health().warnings).includes('diverged')));

  await members[2].close();
  members[2] = await start('n3', 'current');
  await expect(members[2].read((state) => state.author)).rejects.toMatchObject({ code: 'diverged' });

  await members[2].repair({ from: donor });
  expect(await Promise.all(members.map((member) => member.read((state) => state.author)))).toEqual(
    Array(3).fill(donor),
  );
}

/** Checks that an upgrade without the step for a held cluster loses nothing, and that the step then completes it. */
export async function checkEarlyUpgrade(protocol: Protocol, heldAt: number): Promise<void> {
  const [addresses, folder] = [await freeAddresses(), newFolder('released-early-')];
  const logged: string[] = [];
  const start = async (id: string, version: Version, maxFormatLevel?: number) => {
    const member = await replicateOf(
      apis[version],
      protocol,
    )({
      ...LIST,
      name: 'early',
      id,
      dir: `${folder}/${id}`,
      members: addresses,
      maxFormatLevel,
      timeoutMs: NO_TIMEOUT_MS,
      log: (_, message) => void logged.push(`${id}: ${message}`),
    });
    onTestFinished(() => member.close());
    return member;
  };
  const [n1, n2, n3] = await Promise.all(THREE.map((id) => start(id, 'released', heldAt)));
  await n1.call.push(0);

  await n3.close();
  await expect(start('n3', 'current', heldAt)).rejects.toThrow('remove the option from all members');
  const upgrading = start('n3', 'current');
  await until(() => logged.some((line) => line.startsWith(`n3: waiting for format level ${MIN_FORMAT_LEVEL}`)));
  await n1.call.push(1);
  expect(n1.status().formatLevel.active).toBe(heldAt);

  const members = [];
  for (const held of [n1, n2]) {
    await held.close();
    members.push(await start(held.id, 'released'));
  }
  members.push(await upgrading);
  await members[2].call.push(2);
  for (const member of members) {
    expect(await member.read(({ items }) => items), member.id).toEqual(upTo(3));
    expect(member.status().formatLevel.active, member.id).toBe(RELEASED_LEVEL);
    await member.checkState();
  }
}

/** Checks that `@dsys/kv` keeps locks exclusive, leases alive, and writes and watches complete. */
export async function checkKv(plan: Plan): Promise<void> {
  const endpoints = await freeAddresses();
  const writes = new Writes();
  const holders: { readonly token: number; readonly signal: AbortSignal }[] = [];
  const violations: string[] = [];

  /** A call of a remote client fails if the member that serves it stops. */
  const unlessInterrupted = (operation: () => Promise<unknown>) => () =>
    operation().catch((error: Error) => {
      if (['NotApplied', 'OutcomeUnknown', 'LeaseEnded'].includes(error.name)) return false;
      throw error;
    });

  /** Takes the lock. Every earlier holder's signal must have aborted, which releasing the lock does too. */
  const contend = (kv: Kv) => () =>
    kv.withLock('contended', async ({ token, signal, guard }) => {
      const previous = holders.at(-1);
      if (previous !== undefined && !previous.signal.aborted) violations.push(`${token} overlaps ${previous.token}`);
      if (previous !== undefined && token <= previous.token) violations.push(`${token} follows ${previous.token}`);
      holders.push({ token, signal });
      const { succeeded } = await kv.txn({ if: [guard], do: [{ put: 'fenced', value: `${token}` }] });
      if (!succeeded && !signal.aborted) violations.push(`${token} lost the lock before its signal`);
    });
  const workersOf = (kv: Kv) => [writes.operation((item) => kv.put(item, '')), contend(kv)].map(unlessInterrupted);

  const cluster = await RollingUpgrade.start<KvMember>(plan, {
    async start(deployment, options) {
      const { version } = deployment;
      const member = await apis[version].openKv({
        ...options,
        maxFormatLevel: deployment.heldAt,
        nodeOptions: NO_RETAINED_LOG,
      });
      await apis[version].serveEtcd(member, { listen: endpoints[options.id]! });
      return member;
    },
    formatLevel: {
      released: RELEASED_LEVEL,
      current: FORMAT_LEVEL,
      of: (member) => member.status().formatLevel.active,
    },
    workers: workersOf,
  });

  // Each client holds one lock and one watch for the whole upgrade.
  const clients = await Promise.all(
    VERSIONS.map(async (version) => {
      const kv = await apis[version].connectKv({ endpoints: Object.values(endpoints), timeoutMs: NO_TIMEOUT_MS });
      onTestFinished(() => kv.close());
      const held = await kv.lock(`held-by-${version}`, { ttlSeconds: 60 });
      const { lease } = (await kv.list({ prefix: `held-by-${version}/` })).entries[0]!;
      const watched = (async () => {
        const items: string[] = [];
        for await (const { key } of kv.watch({ prefix: 'item/', fromRevision: 1 })) {
          if (key === 'item/end') break;
          items.push(key);
        }
        return items;
      })();
      watched.catch(() => undefined); // It is awaited at the end, unless the test fails earlier.
      for (const operation of workersOf(kv)) cluster.addWorker(`${version} client`, operation);
      return { version, kv, held, lease: lease!, watched };
    }),
  );

  async function expectStore(): Promise<void> {
    const members = [...cluster.members.values()];
    for (const [name, kv] of [...cluster.members, ...clients.map(({ version, kv }) => [version, kv] as const)]) {
      // A repeated put would raise its key's version.
      const read = async () =>
        (await kv.list({ prefix: 'item/' })).entries.flatMap(({ key, version }) => Array<string>(version).fill(key));
      await writes.expectStored(name, read);
      for (const { version, lease, held } of clients) {
        expect(await kv.backend.renewLease(lease), `${name} renews the ${version} client's lease`).toBe(60);
        expect((await kv.txn({ if: [held.guard] })).succeeded, name).toBe(true);
      }
    }
    const { revision } = await members[0]!.put('marker', '');
    await Promise.all(members.map((member) => member.backend.sync()));
    const hashes = await Promise.all(members.map(async (member) => (await member.backend.hash(revision)).hash));
    expect(new Set(hashes).size).toBe(1);
    for (const member of members) expect(member.health().warnings.map(({ code }) => code)).not.toContain('diverged');
    expect(violations).toEqual([]);
  }

  await upgradeLog(cluster, async (leader) => {
    // The periodic hash check is too rare for this test.
    await Reflect.get(leader.backend, 'parts').replica.trySystem({ type: 'check' });
    // This lease is not renewed. Whatever the leader logs about it must be readable by the other version.
    await leader.put('abandoned', '', { lease: await leader.lease({ ttlSeconds: 2, keepAlive: false }) });
    await expectStore();
    await cluster.until(async () => (await leader.get('abandoned', { stale: true })) === null);
  });
  await cluster.stopLoad();
  await expectStore();
  const n1 = cluster.members.get('n1')!;
  const { entries } = await n1.list({ prefix: 'item/' });
  await n1.put('item/end', '');
  for (const { kv, version, held, watched } of clients) {
    expect(await watched).toEqual(entries.toSorted((a, b) => a.modRevision - b.modRevision).map(({ key }) => key));
    expect(held.signal.aborted).toBe(false);
    await held.release();
    expect(await kv.withLock(`held-by-${version}`, ({ token }) => token)).toBeGreaterThan(held.token);
  }
}

/** Checks that `openQuorum()` loses no write. */
export async function checkQuorum(plan: Plan): Promise<void> {
  const writes = new Writes();
  const cluster = await RollingUpgrade.start(plan, {
    start: ({ version }, options) =>
      apis[version].openQuorum<string>({ ...options, nodeOptions: { requestTimeoutMs: 60_000 } }),
    workers: (store) => [writes.operation((item) => store.put(item, item))],
  });
  await cluster.run((store) =>
    writes.expectStored(store.id, async () => {
      const keys: string[] = [];
      for await (const key of store.list()) keys.push(key);
      return (await Promise.all(keys.map((key) => store.getSiblings(key)))).flatMap(({ values }) => values);
    }),
  );
  await cluster.stopLoad();
}
