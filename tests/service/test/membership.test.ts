import { describe, expect, test } from 'vitest';
import { IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const states = (members: readonly { id: string; state: string }[]) =>
  members.map(({ id, state }) => `${id} ${state}`).join(', ');
const isPending = (promise: Promise<unknown>) =>
  Promise.race([
    promise.then(
      () => false,
      () => false,
    ),
    Promise.resolve().then(() => true),
  ]);

describe.each(PROTOCOLS)('membership on %s', (_, testCluster) => {
  test('the whole cluster restarts from snapshots and logs', async () => {
    const { cluster, run, advance, member } = await virtualCluster(testCluster);
    await run(member('n1').call.keep(new Map([[1n, new Set([new Date(5)])]])));
    for (const id of IDS) member(id).node.takeSnapshot();
    await advance(100);
    await run(member('n2').call.add(7));
    await run(Promise.all(IDS.map((id) => cluster.crash(id))));
    await run(Promise.all(IDS.map((id) => cluster.restart(id, { state: { count: 99, things: [] } }))));
    expect(await run(member('n3').read((state) => state))).toEqual({
      count: 7,
      things: [new Map([[1n, new Set([new Date(5)])]])],
    });
  });

  test('each disk can be emptied in turn without losing a write', async () => {
    const { cluster, run, advance, member } = await virtualCluster(testCluster, { nodeOptions: { keepBytes: 0 } });
    for (const [i, id] of IDS.entries()) {
      await run(member(id).call.add(1));
      for (const each of IDS) member(each).node.takeSnapshot();
      await advance(100);
      await run(cluster.wipe(id));
      await run(cluster.restart(id));
      expect(await run(member(id).query.count())).toBe(i + 1);
    }
    expect(states(await run(member('n1').members.list()))).toBe('n1 voter, n2 voter, n3 voter');
  });

  test('two emptied disks wait for a majority, and never create a second cluster', async () => {
    const { cluster, run, advance, logs } = await virtualCluster(testCluster);
    await run(Promise.all([cluster.wipe('n1'), cluster.wipe('n2'), cluster.crash('n3')]));
    const starts = [cluster.restart('n1'), cluster.restart('n2')];
    await advance(5_000);
    expect(logs.join('\n')).toContain('waiting for n3, because a new cluster is created only when all');
    starts.push(cluster.restart('n3'));
    await advance(8_000);
    expect(logs.join('\n')).toContain('waiting for a leader to admit this empty disk');
    expect(await Promise.all(starts.map(isPending))).toEqual([true, true, true]);
  });

  test("create: 'never' waits when every disk is empty", async () => {
    const { cluster, run, advance, logs } = await virtualCluster(testCluster);
    await run(Promise.all(IDS.map((id) => cluster.wipe(id))));
    const starts = IDS.map((id) => cluster.restart(id, id === 'n2' ? { create: 'never' } : {}));
    await advance(5_000);
    expect(await Promise.all(starts.map(isPending))).toEqual([true, true, true]);
    expect(logs.join('\n')).toContain("create is 'never' on n2");
  });

  test('replaceDisk: false rejects an empty disk', async () => {
    const { cluster, run } = await virtualCluster(testCluster);
    await run(cluster.wipe('n2'));
    await expect(run(cluster.restart('n2', { replaceDisk: false }))).rejects.toMatchObject({
      code: 'replacement-disabled',
    });
  });

  test('a disk or a peer of another cluster is rejected', async () => {
    const { cluster, run } = await virtualCluster(testCluster);
    await expect(run(cluster.restart('n2', { name: 'other' }))).rejects.toMatchObject({ code: 'wrong-directory' });
    await run(cluster.wipe('n2'));
    await expect(run(cluster.restart('n2'))).rejects.toMatchObject({
      code: 'wrong-cluster',
      message: expect.stringContaining('n1: it is in the cluster "test"'),
    });
  });

  test('a new node waits for members.add, which works through a follower', async () => {
    const { cluster, run, advance, member, followers, logs } = await virtualCluster(testCluster);
    const via = member(followers()[0]!);
    const seen: string[] = [];
    via.on('members', (members) => seen.push(members.at(-1)!.state));
    await run(via.call.add(4));
    const started = cluster.restart('n4');
    await advance(3_000);
    expect(logs.join('\n')).toContain('waiting for a member to call members.add("n4", "n4")');
    await run(via.members.add('n4', 'n4'));
    expect(await run((await run(started)).query.count())).toBe(4);
    expect(states(await run(via.members.list()))).toBe('n1 voter, n2 voter, n3 voter, n4 voter');
    expect(seen).toEqual(['invited', 'joining', 'voter']);
  });

  test.each(['the leader', 'a follower', 'itself'])(
    'a follower removes %s, which stops and cannot rejoin by itself',
    async (whom) => {
      const { cluster, run, advance, member, leader, followers } = await virtualCluster(testCluster);
      const [via, other] = followers() as [string, string];
      const id = { 'the leader': leader(), 'a follower': other, itself: via }[whom]!;
      const stays = IDS.find((each) => each !== id)!;
      const closed = new Promise((resolve) => member(id).on('closed', resolve));
      await run(member(via).members.remove(id));
      expect(await run(closed)).toMatchObject({ reason: 'removed' });
      expect((await run(member(stays).members.list())).map((each) => each.id)).not.toContain(id);
      await expect(run(cluster.restart(id))).rejects.toMatchObject({ code: 'removed' });
      await run(cluster.wipe(id));
      const started = cluster.restart(id);
      await advance(4_000);
      expect(await isPending(started)).toBe(true);
      await run(member(stays).members.add(id, id));
      await run(started);
    },
  );

  test('a dead member can be removed, and invalid changes are rejected', async () => {
    const { cluster, run, member } = await virtualCluster(testCluster);
    const { members } = member('n1');
    await expect(run(members.add('n2', 'elsewhere'))).rejects.toThrow('already a member');
    await expect(run(members.add('n9', undefined as never))).rejects.toThrow('must be the address of "n9", such as');
    await expect(run(members.add('n9', 'n2'))).rejects.toThrow('the address of "n2"');
    await expect(run(members.remove('n9'))).rejects.toThrow('not a member');
    await run(cluster.crash('n3'));
    await run(members.remove('n3'));
    await run(members.remove('n2'));
    await expect(run(members.remove('n1'))).rejects.toThrow('last voter');
    expect(await run(member('n1').call.add(1))).toBe(1);
  });
});
