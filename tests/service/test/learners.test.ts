import { describe, expect, test } from 'vitest';
import { IDS, PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

const states = (members: readonly { id: string; state: string }[]) =>
  members.map(({ id, state }) => `${id} ${state}`).join(', ');
const VOTERS = 'n1 voter, n2 voter, n3 voter';

describe.each(PROTOCOLS)('learners, invitations and addresses on %s', (_, testCluster) => {
  async function withLearner() {
    const virtual = await virtualCluster(testCluster);
    const { cluster, run, member } = virtual;
    await run(member('n1').members.add('n4', 'n4', { learner: true }));
    await run(cluster.restart('n4'));
    return { ...virtual, list: async (via = 'n1') => states(await run(member(via).members.list())) };
  }

  test('a learner serves calls without voting, until a follower promotes it', async () => {
    const { cluster, run, member, followers, list } = await withLearner();
    expect(await run(member('n4').call.add(2))).toBe(2);
    expect(await list()).toBe(`${VOTERS}, n4 learner`);
    const [crashed, via] = followers() as [string, string];
    await run(cluster.crash(crashed));
    await run(member(via).members.promote('n4'));
    expect(await list('n4')).toBe(`${VOTERS}, n4 voter`);
    expect(await run(member('n4').call.add(1))).toBe(3);
  });

  test('a learner stays one after a restart from snapshots and with a new disk', async () => {
    const { cluster, run, advance, member, list } = await withLearner();
    for (const id of IDS) member(id).node.takeSnapshot();
    await advance(100);
    await run(Promise.all([cluster.wipe('n4'), ...IDS.map((id) => cluster.crash(id))]));
    await run(Promise.all([...IDS, 'n4'].map((id) => cluster.restart(id))));
    expect(await list()).toBe(`${VOTERS}, n4 learner`);
  });

  test('a learner that was promoted through the node stays a voter with a new disk', async () => {
    const { cluster, run, advance, member, leader, list } = await withLearner();
    const { node } = member(leader());
    const { voters, learners } = node.status().members;
    await run(node.changeMembers({ voters: [...voters, ...learners], learners: [] }));
    await advance(1_000);
    await run(cluster.wipe('n4'));
    await run(cluster.restart('n4'));
    expect(await list()).toBe(`${VOTERS}, n4 voter`);
  });

  test('a voter, a stranger, and a learner that is down or has not started are not promoted', async () => {
    const { cluster, run, advance, member, list } = await withLearner();
    const { members } = member('n1');
    await expect(run(members.promote('n2'))).rejects.toThrow('not a learner');
    await expect(run(members.promote('n9'))).rejects.toThrow('not a member');
    await expect(run(members.add('n2', 'n2', { learner: true }))).rejects.toThrow('already a voter');
    await run(members.add('n5', 'n5', { learner: true }));
    await expect(run(members.promote('n5'))).rejects.toThrow('has not caught up');
    await run(cluster.crash('n4'));
    await expect(run(members.promote('n4'))).rejects.toMatchObject({ name: 'NotApplied', code: 'rejected' });
    await run(cluster.restart('n4'));
    await advance(2_000);
    expect(await list()).toBe(`${VOTERS}, n4 learner, n5 invited`);
  });

  test('a node claims the invitation of its address, and keeps the provisional ID as invitedAs', async () => {
    const { cluster, run, advance, member, logs } = await virtualCluster(testCluster);
    const { members } = member('n2');
    const provisional = await run(members.invite('n4', { learner: true }));
    expect((await run(members.list()))[0]).toMatchObject({ id: provisional, state: 'invited', asLearner: true });
    await expect(run(members.invite('n4'))).rejects.toThrow(`n4 is the address of "${provisional}"`);
    cluster.restart('n5').catch(() => undefined);
    await advance(3_000);
    expect(logs.join('\n')).toContain('waiting for a member to call members.add("n5", "n5")');
    await run(cluster.restart('n4'));
    await run(members.promote('n4'));
    await run(cluster.wipe('n4'));
    await run(cluster.restart('n4'));
    const after = await run(members.list());
    expect(states(after)).toBe(`${VOTERS}, n4 voter`);
    expect(after[3]!.invitedAs).toBe(provisional);
  });

  test('an invitation can be moved and withdrawn, and only one of two concurrent ones takes effect', async () => {
    const { run, member } = await virtualCluster(testCluster);
    const { members } = member('n1');
    const both = await run(
      Promise.allSettled([members.invite('a'), member('n2').members.invite('a', { learner: true })]),
    );
    expect(both.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    const { id } = (await run(members.list()))[0]!;
    await run(members.update(id, 'b'));
    expect((await run(members.list()))[0]).toMatchObject({ id, address: 'b', state: 'invited' });
    await run(members.remove(id));
    expect(states(await run(members.list()))).toBe(VOTERS);
  });

  test('an address change keeps the role of a voter, a learner and the leader', async () => {
    const { run, member, leader, followers, list } = await withLearner();
    const { members } = member(followers()[0]!);
    for (const id of [followers()[1]!, 'n4', leader()]) {
      await run(members.update(id, `new-${id}`));
      expect((await run(members.list())).find((each) => each.id === id)!.address).toBe(`new-${id}`);
    }
    await expect(run(members.update('n1', 'new-n4'))).rejects.toThrow('the address of "n4"');
    await expect(run(members.update('n9', 'x'))).rejects.toThrow('not a member');
    expect(await list()).toBe(`${VOTERS}, n4 learner`);
  });
});
