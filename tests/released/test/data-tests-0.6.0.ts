/** Tests of the samples that releases 0.6.0 and 0.7.0 have each written. */
import { openKv } from '@dsys/kv';
import { distribute } from '@dsys/kv/distribute';
import type { ClusterFile } from '@dsys/pbft/service';
import { describe, expect, test } from 'vitest';
import { THREE, until } from './clusters-0.0.0-beta.ts';
import { type ClusterName, PROTOCOLS, REPLICATE, restoreService } from './clusters-0.1.0.ts';
import { GROUP_NAME, INVOICING_SHOP, instance, newOrder, ROOMS, shopWith } from './clusters-0.6.0.ts';
import type { ReleasedData } from './released-data.ts';
import { pbftClusterIn } from './released-pbft.ts';

const FORMS = ['log', 'snapshot'];
/** The key under which the admin API finds a member's `compare`. */
const REPAIR_REQUESTS = Symbol.for('@dsys/core repair requests');

export function testSamples(data: ReleasedData): void {
  const { backup, closedLater, dirOf, optionsOf, recorded, takeErrors, unpackCluster } = data;

  describe.each(PROTOCOLS)('replicate() on %s', (protocol) => {
    const sample = `${protocol}-paths`;

    async function expectShop(name: ClusterName): Promise<void> {
      const options = optionsOf(name, 'n1', ['n1']);
      // Only the stored paths show that `coupon` was deleted, and that `limit` is new.
      const withLimit = { ...INVOICING_SHOP, state: { ...INVOICING_SHOP.state, limit: 5 }, ...options };
      await expect(REPLICATE[protocol](withLimit).then(closedLater)).rejects.toThrow('lacks state.limit, because');

      // The log has the publication of the code that adds `invoices`, so that code still starts.
      const n1 = closedLater(await REPLICATE[protocol]({ ...INVOICING_SHOP, ...options }));
      expect(await n1.read((shop) => shop)).toEqual({ total: 10, orders: [newOrder(), newOrder()] });
      expect(await n1.call.invoice()).toBe(1);
    }

    test.each(FORMS)('a %s gives the state, and refuses only the fields that no member has published', async (form) => {
      await unpackCluster(`${sample}-${form}`);
      await expectShop(`${protocol}-migrations`);
    });

    test('a backup restores to the same state and paths', async () => {
      await restoreService(protocol, backup(`${sample}.backup`), dirOf('n1'));
      await expectShop(`${protocol}-restored`);
    });

    test('an edited command does not match the stored checksum, so the member refuses to start', async () => {
      await unpackCluster(`${sample}-log`);
      const options = { ...optionsOf(`${protocol}-migrations`, 'n1', ['n1']), log() {} };
      const started = REPLICATE[protocol]({ ...shopWith(1), ...options }).then(closedLater);
      await expect(started).rejects.toMatchObject({ cause: { code: 'replay-mismatch' } });
    });
  });

  describe('replicate() with three members', () => {
    const start = (id: string) =>
      REPLICATE.raft({ ...shopWith(), ...optionsOf('raft-migrations', id, THREE) }).then(closedLater);
    const totals = (members: Awaited<ReturnType<typeof start>>[]) =>
      Promise.all(members.map(({ query }) => query.total()));

    test('a member that a copy has outvoted keeps its state, which a repair gives to all', async () => {
      await unpackCluster('disputed');
      const n1 = start('n1');
      const [n2, n3] = await Promise.all([start('n2'), start('n3')]);

      // The start of n1 resolves only after the repair, which is refused until n1 runs and reports its state.
      await until(async () => (await n3[REPAIR_REQUESTS].compare({})).states.every(({ checksum }) => checksum));
      await n3.checkState();
      expect(await totals([n2, n3])).toEqual([12, 12]);
      await n3.repair({ from: 'n1' });
      expect(await totals([await n1, n2, n3])).toEqual([10, 10, 10]);
      expect(takeErrors()).toEqual(expect.arrayContaining(THREE.map((id) => `${id}: excluded this member`)));
    });

    test('an open repair completes when the missing member starts', async () => {
      await unpackCluster('repairing');
      const [n1, n2] = await Promise.all([start('n1'), start('n2')]);
      for (const member of [n1, n2]) expect(member.status().repair).toEqual({ from: 'n1', waitingFor: ['n3'] });
      const n3 = await start('n3');
      await until(() => n3.status().repair === null && n3.health().ready);
      expect(await totals([n1, n2, n3])).toEqual([10, 10, 10]);
      takeErrors(); // A difference is logged unless n3 catches up from the leader's snapshot.
    });
  });

  test("a returning instance of distribute takes its reserved share, and respects the other's claims", async () => {
    await unpackCluster('kv-group');
    const kv = closedLater(await openKv(optionsOf('kv', 'n1', ['n1'])));
    const group = await distribute(kv, GROUP_NAME, instance('b'), ({ stopped }) => stopped);
    await until(() => ROOMS.every(group.addressOf));
    expect(ROOMS.map(group.addressOf)).toEqual(await recorded('kv-group'));
  });

  describe('@dsys/pbft/service', () => {
    const { connect, restore, startAll } = pbftClusterIn(data);

    async function expectVisits(sample: string, cluster?: ClusterFile): Promise<void> {
      // An upgrade needs the consent of n4, so version 4 must come from the stored data.
      const members = await startAll(cluster, THREE);
      const { call, query } = await connect('alice', cluster);
      const expected = await recorded<{ names: string[] }>(sample);
      expect(await query.contents()).toEqual(expected);
      await call.visit('new');
      expect((await query.contents()).names).toEqual(['new', ...expected.names]);
      await until(() => members.every(({ formatVersion }) => formatVersion === 4));
    }

    test.each(FORMS)('a %s gives the state at format version 4', async (form) => {
      await unpackCluster(`pbft-${form}`);
      await expectVisits(`pbft-${form}`);
    });

    test('a backup restores at format version 4', async () => expectVisits('pbft-log', await restore('pbft-log')));
  });
}
