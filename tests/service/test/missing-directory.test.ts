/** Members whose data directories disappear while they run. `apps/cli/test/lost-directories.extended.ts` uses real files. */
import { describe, expect, test, vi } from 'vitest';
import { readRecord } from '../../../packages/core/src/service/cluster/disk-record.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { IDS } from './virtual-cluster.ts';

async function removeFiles(s: Awaited<ReturnType<typeof scenario>>, id: string, pattern: RegExp) {
  const { snapshots } = s.storage(id);
  for (const { name } of await s.run(snapshots.list())) if (pattern.test(name)) await s.run(snapshots.remove(name));
}

describe.each(PROTOCOL_NAMES)('%s', (protocol) => {
  const family = protocol === 'Raft' ? 'raft' : 'paxos';

  test('a leader without its directory is replaced, stays live, and resumes when the directory returns', async () => {
    const s = await scenario(protocol);
    const [client, lost] = [await s.connect(), s.leader()];
    s.storage(lost).setMissing(true);
    expect(await s.run(client.call.add(1))).toBe(1);
    expect(s.health(lost)).toMatchObject({ live: true, ready: false });
    expect(s.health(lost).reasons[0]!.detail).toContain(`dsys ${family} backup FILE --rescue`);
    expect(await s.run(s.member(lost).read(({ count }) => count, { stale: true }))).toBe(0);

    s.storage(lost).setMissing(false);
    expect(await s.run(s.member(lost).call.add(1))).toBe(2);
    expect(s.health(lost)).toMatchObject({ ready: true, warnings: [] });
  });

  test.each([[['n1']], [IDS]])('%j acknowledge nothing without directories, and are rescued', async (ids) => {
    const s = await scenario(protocol, { ids, nodeOptions: { keepBytes: 0 } });
    await s.run(s.member('n1').call.add(7));
    await s.run(s.member('n1').snapshot()); // The applied entry has then left the log.
    for (const id of ids) s.storage(id).setMissing(true);
    expect(s.member('n1').leader).toBeNull();
    await expect(s.run(s.member('n1').with({ timeoutMs: 200 }).call.add(1))).rejects.toMatchObject({
      name: 'NotApplied',
    });
    expect(await s.run(s.member('n1').node.backup())).toEqual({ outcome: 'busy' });

    const restored = await s.run(s.start('n1', await s.restore(await s.backUp('n1', 'rescueBackup'), 'second')));
    expect(await s.run(restored.call.add(1))).toBe(8);
  });

  test('a rescue cancels a snapshot that waits for the directory, which is then not stored truncated', async () => {
    // Like the SQLite example, this machine streams one snapshot at a time.
    let lastStream = Promise.resolve();
    const stateMachine = {
      apply: () => [],
      async restore() {},
      async *snapshot() {
        const earlier = lastStream;
        let end!: () => void;
        lastStream = new Promise((resolve) => (end = resolve));
        try {
          await earlier;
          yield* [Uint8Array.of(1), Uint8Array.of(2)];
        } finally {
          end();
        }
      },
    };
    const s = await scenario(protocol, { ids: ['n1'], state: undefined, commands: undefined, stateMachine });
    const [{ node }, storage] = [s.member('n1'), s.storage('n1')];
    const create = storage.snapshots.create.bind(storage.snapshots);
    let resume!: () => void;
    const resumed = new Promise<void>((resolve) => (resume = resolve));
    storage.snapshots.create = (name) => resumed.then(() => create(name));
    node.takeSnapshot();
    await s.advance(10);
    storage.setMissing(true);

    const rescue = node.rescueBackup();
    await s.advance(100);
    expect(await Promise.race([rescue, 'pending'])).toMatchObject({ outcome: 'backed-up' });

    storage.setMissing(false);
    resume();
    await s.advance(100);
    expect([...Buffer.concat(await s.backUp('n1')).subarray(-2)]).toEqual([1, 2]);
  });

  test('a rescue behind a hung apply ends with a remedy, and succeeds once apply returns', async () => {
    let gate = Promise.resolve();
    const stateMachine = {
      apply: (entries) => gate.then(() => entries.map(() => new Uint8Array())),
      async restore() {},
      async *snapshot() {},
    };
    const s = await scenario(protocol, { ids: ['n1'], state: undefined, commands: undefined, stateMachine });
    const member = s.member('n1');
    let resume!: () => void;
    gate = new Promise((resolve) => (resume = resolve));
    member.propose(Uint8Array.of(1)).catch(() => undefined);
    await s.advance(100);
    s.storage('n1').setMissing(true);

    const rescue = member.node.rescueBackup();
    await s.advance(11_000);
    const result = await Promise.race([rescue, 'pending']);
    resume();
    expect(result).toEqual({ outcome: 'no-state', message: expect.stringMatching(/not finished.*other nodes/) });
    expect(await s.run(member.node.rescueBackup())).toMatchObject({ outcome: 'backed-up' });
  });

  test('after losing its folder of snapshots, a member rewrites its files, even if writes fail at first', async () => {
    const s = await scenario(protocol, { checkIntervalMs: 0, nodeOptions: { keepBytes: 0 } });
    await s.run(s.member('n1').call.add(7));
    await s.run(s.member('n1').snapshot());
    const storage = s.storage('n1');
    const names = () => storage.disk.snapshots.list().map(({ name }) => name);
    const { marker } = s.replica('n1').quarantine.provenance;
    marker.index = 1;
    await s.run(marker.store());
    for (const name of names()) await s.run(storage.snapshots.remove(name));

    const create = vi.spyOn(storage.snapshots, 'create').mockRejectedValue(new Error('ENOSPC'));
    storage.reportSnapshotLoss();
    await s.advance(100);
    create.mockRestore();
    await s.advance(2_100);
    expect(names().sort().join()).toMatch(/^copied-at-1,service-identity\.1,.*taken/);

    await s.run(s.crash('n1'));
    expect(await s.run((await s.run(s.start('n1'))).query.count())).toBe(7);
  });

  test('after losing only its identity file, a member rewrites it and keeps its snapshot', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    await s.run(s.member('n1').snapshot());
    const { disk, snapshots, reportSnapshotLoss } = s.storage('n1');
    const names = () => disk.snapshots.list().flatMap(({ name }) => (name.startsWith('service-') ? [] : name));
    const before = names();
    await removeFiles(s, 'n1', /^service-identity/);

    reportSnapshotLoss();
    await s.advance(2_100);
    expect([names(), await s.run(readRecord(snapshots))]).toMatchObject([before, { id: 'n1', stage: 'started' }]);
    expect(s.logs.join()).not.toContain('were deleted');
  });

  test.each([
    ['its identity file', /^service-identity/],
    ['all snapshot files', /./],
  ])('a start without %s names the identity file, and the member rejoins on an empty disk', async (_, pattern) => {
    const s = await scenario(protocol, { nodeOptions: { keepBytes: 0 } });
    await s.run(s.member('n3').call.add(7));
    await s.run(s.member('n3').snapshot());

    // The second time, the disk has a later incarnation.
    for (let round = 0; round < 2; round++) {
      await removeFiles(s, 'n3', pattern);
      await expect(s.run(s.start('n3'))).rejects.toThrow(/snapshots\/service-identity\.N\.snap.*empty directory/);
      await s.wipe('n3');
      expect(await s.run((await s.run(s.start('n3'))).query.count())).toBe(7);
    }
  });

  test('a call on a member without its directory times out with that cause', async () => {
    const s = await scenario(protocol, { ids: ['n1'] });
    s.storage('n1').setMissing(true);
    const { call, query } = s.member('n1').with({ timeoutMs: 200 });
    for (const use of [() => call.add(1), () => query.count()]) {
      await expect(s.run(use())).rejects.toThrow(/timed out: this member's data directory is missing/);
    }
  });

  test.each(['before', 'during'])('close() does not wait for a directory that is lost %s it', async (when) => {
    const s = await scenario(protocol, { ids: ['n1'] });
    await s.run(s.member('n1').call.add(1));
    s.storage('n1').snapshots.create = () => new Promise(() => undefined);
    if (when === 'before') s.storage('n1').setMissing(true);
    const [closed, since] = [s.member('n1').close(), s.clock.now()];
    await s.advance(100);
    if (when === 'during') s.storage('n1').setMissing(true);
    await s.run(closed);
    expect(s.clock.now() - since).toBeLessThan(500);
  });

  test('a start that waits for its peers fails if its directory is lost', async () => {
    const s = await scenario(protocol, { isStarted: false });
    const { started } = s.startInBackground('n1');
    await s.advance(100);
    s.storage('n1').setMissing(true);
    await expect(s.run(started)).rejects.toMatchObject({ code: 'wrong-directory' });
  });

  test('if one of two voters has lost its disk, both name the way to a new cluster', async () => {
    const s = await scenario(protocol, { ids: ['n1', 'n2'] });
    await s.wipe('n2');
    s.startInBackground('n2');
    await s.advance(5_000);
    const command = protocol === 'Raft' ? 'dsys raft recover-from-survivor' : 'dsys paxos recover-from-survivor';
    for (const report of [s.health('n1'), s.health('n2'), s.logs]) expect(JSON.stringify(report)).toContain(command);
  });
});

test('a Raft follower on a disk that was rolled back names the remedy, and rejoins on an empty disk', async () => {
  const s = await scenario('Raft');
  const id = s.followers()[0]!;
  await s.run(s.crash(id));
  const rollBack = s.copyDisk(id);
  await s.run((await s.run(s.start(id))).call.add(7));
  await s.advance(200);

  await rollBack();
  s.startInBackground(id);
  await s.until(() => /rolled back to an older copy.*replace it with an empty one/.test(s.logs.join()));
  expect(s.health(id).reasons.map(({ code }) => code)).toContain('lagging');

  await s.wipe(id);
  expect(await s.run((await s.run(s.start(id))).query.count())).toBe(7);
});
