/** Tests of all samples that `write-data.ts` has written since release 0.13.0. */
import { existsSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { connectSharded, defineSharded, replicateShard } from './api.ts';
import { testClusters } from './cluster-tests.ts';
import { NO_TIMEOUT_MS, THREE } from './clusters-0.0.0-beta.ts';
import { ledgerWith, PROTOCOLS, type Protocol, REPLICATE, restoreService, toJson } from './clusters-0.1.0.ts';
import { LISTS } from './clusters-0.4.0.ts';
import { DIARY, digestedAt, everyWrite, NO_PERIODIC_CHECK, temporalValues } from './clusters-0.13.0.ts';
import { testSamplesOf012 } from './data-tests-0.12.0.ts';
import { testEdgeCases } from './edge-case-tests.ts';
import { MIN_FORMAT_LEVEL } from './levels.ts';
import { type ReleasedData, useReleasedData } from './released-data.ts';
import type { Release } from './releases.ts';
import { KINDS, NAMES, SHARDS_OF_THREE } from './standard-clusters.ts';

/** A release's highest format level and PBFT version, and the lower ones at which it has written samples too. */
interface Formats {
  readonly level: number;
  readonly heldLevels: readonly number[];
  readonly pbftVersion: number;
  readonly heldPbftVersions: readonly number[];
}

const FORMS = ['log', 'snapshot'];

export function testRelease(release: Release, { level, heldLevels, pbftVersion, heldPbftVersions }: Formats): void {
  describe('a cluster of each kind', () => {
    const data = useReleasedData(release);
    testClusters(data, KINDS);
    for (const held of heldLevels) testClusters(data, ['raft', 'paxos', 'kv', 'shards'], `-level-${held}`);
    for (const held of heldPbftVersions) testClusters(data, ['pbft'], `-version-${held}`);
  });

  describe("commands that depend on their level's rules", () => {
    const withRises = (highest: number, lower: readonly number[]) =>
      lower.flatMap((held) => [`${held}`, `${held}-to-${highest}`]).concat(`${highest}`);
    testEdgeCases(useReleasedData(release), withRises(level, heldLevels), withRises(pbftVersion, heldPbftVersions));
  });

  describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
    const data = useReleasedData(release);
    describe.each([...heldLevels, level])('at level %i', (each) => {
      testDigests(data, protocol, each);
      testFoundersLevel(data, protocol, each);
    });
    testTemporal(data, protocol);
  });

  describe('shards', () => testTemporalShards(useReleasedData(release)));

  testSamplesOf012(release);
}

function testDigests(data: ReleasedData, protocol: Protocol, level: number): void {
  const sample = `${protocol}-digests-level-${level}`;
  function start(id: string, edited?: string) {
    const options = { ...NO_PERIODIC_CHECK, ...data.optionsOf(NAMES[protocol], id, THREE) };
    return REPLICATE[protocol]({ ...everyWrite(edited), ...options }).then(data.closedLater);
  }

  // n1 replays the whole log, and n2 starts from a snapshot.
  test.each(['n1', 'n2'])(
    'the digests of %s refuse an edit of each kind of write, but not unchanged code',
    async (id) => {
      await data.unpackCluster(sample);
      const contents = await data.recorded(`${sample}/contents`);
      const others = await Promise.all(THREE.filter((other) => other !== id).map((other) => start(other)));
      for (const other of others) expect(await other.query.contents(), other.id).toEqual(contents);

      const cause = {
        code: 'replay-mismatch',
        message: expect.stringContaining('writes other values than when it first'),
      };
      for (const kind of digestedAt(level)) await expect(start(id, kind), kind).rejects.toMatchObject({ cause });
      expect(data.takeErrors().filter((error) => !error.startsWith(id))).toEqual([]); // The member logs why it has stopped.

      const member = await start(id);
      expect(await member.query.contents()).toEqual(contents);
      await member.checkState();
    },
  );
}

function testFoundersLevel(data: ReleasedData, protocol: Protocol, level: number): void {
  const start = (id: string) =>
    REPLICATE[protocol]({ ...ledgerWith(1), ...data.optionsOf(NAMES[protocol], id, THREE) }).then(data.closedLater);
  const hasFile = (id: string) => existsSync(data.dirOf(`${id}/snapshots/founders-level.snap`));

  test("a cluster that was killed during its first start serves without n1, at its founders' level or the floor", async () => {
    await data.unpackCluster(`${protocol}-founders-level-${level}`);
    expect(THREE.filter(hasFile)).toEqual(THREE);

    const [n2] = await Promise.all([start('n2'), start('n3')]);
    expect(n2.status().formatLevel.active).toBe(Math.max(level, MIN_FORMAT_LEVEL));
    await n2.call.deposit(1);

    expect(await (await start('n1')).query.balance()).toBe(1);
    expect(THREE.filter(hasFile)).toEqual([]);
  });
}

function testTemporal(data: ReleasedData, protocol: Protocol): void {
  const sample = `${protocol}-temporal`;
  const start = (options: ReturnType<ReleasedData['optionsOf']>) =>
    REPLICATE[protocol]({ ...DIARY, ...options }).then(data.closedLater);

  async function expectEntries(member: Awaited<ReturnType<typeof start>>): Promise<void> {
    const entries = await member.query.entries();
    expect(toJson(entries)).toEqual(await data.recorded(sample));
    expect(toJson(entries[0])).toEqual(toJson(temporalValues()));
    await member.call.note(temporalValues());
    await member.checkState();
  }

  test.each(FORMS)('a %s has its Temporal values without n1', async (form) => {
    await data.unpackCluster(`${sample}-${form}`);
    const [n2] = await Promise.all(['n2', 'n3'].map((id) => start(data.optionsOf(NAMES[protocol], id, THREE))));
    await expectEntries(n2!);
  });

  test('a restored backup has its Temporal values', async () => {
    await restoreService(protocol, data.backup(`${sample}.backup`), data.dirOf('n1'));
    await expectEntries(await start(data.optionsOf(`${protocol}-restored`, 'n1', ['n1'])));
  });
}

function testTemporalShards(data: ReleasedData): void {
  const lists = defineSharded(LISTS);
  const common = { name: NAMES.shards, shards: SHARDS_OF_THREE, timeoutMs: NO_TIMEOUT_MS };
  function start(id: string, shard: number) {
    const { dir, log } = data.optionsOf(NAMES.shards, `${id}-shard-${shard}`, []);
    return replicateShard(lists, { ...common, id, shard, dir, log }).then(data.closedLater);
  }

  test.each(FORMS)('a %s has its Temporal values without n1', async (form) => {
    await data.unpackCluster(`shards-temporal-${form}`);
    await Promise.all([0, 1].flatMap((shard) => [start('n2', shard), start('n3', shard)]));

    const both = data.closedLater(await connectSharded(lists, common)).at('ada', 'bob');
    await both.append('new');
    const recorded = await data.recorded<unknown[][]>('shards-temporal');
    expect(toJson(await both.read())).toEqual(recorded.map((list) => [...list, 'new']));
  });
}
