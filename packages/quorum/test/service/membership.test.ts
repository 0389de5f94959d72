import { describe, expect, test } from 'vitest';
import { failure, virtualCluster } from './cluster.ts';

describe('start-up', () => {
  test('a restart needs no peer, even if members has changed', async () => {
    const { cluster, member, run } = await virtualCluster();
    await run(member('n1').put('k', 1, { w: 3 }));
    for (const id of ['n2', 'n3']) await run(cluster.crash(id));
    const n1 = await run(cluster.restart('n1', { members: ['n1', 'n2', 'n3', 'n4'] }));
    expect(await run(n1.get('k', { r: 1 }))).toBe(1);
  });

  test('an emptied disk is refilled before the call resolves, unless replaceDisk is false', async () => {
    const { cluster, member, run } = await virtualCluster();
    await run(member('n1').put('k', 1));
    await run(cluster.wipe('n1'));
    await expect(run(cluster.restart('n1', { replaceDisk: false }))).rejects.toMatchObject({
      code: 'replacement-disabled',
    });
    const n1 = await run(cluster.restart('n1', { replaceDisk: true, members: ['n1', 'n2', 'n4'] }));
    expect([...n1.node.keys()]).toEqual(['k']);
    expect((await run(cluster.restart('n1'))).health().ready).toBe(true);
  });

  test('two emptied disks wait for the silent third member instead of forming a cluster', async () => {
    const { cluster, run, logs, isPendingAfter } = await virtualCluster();
    await run(Promise.all([cluster.wipe('n1'), cluster.wipe('n2'), cluster.crash('n3')]));
    expect(await isPendingAfter(4_000, Promise.race([cluster.restart('n1'), cluster.restart('n2')]))).toBe(true);
    expect(logs.join('\n')).toContain('waiting for n3 to respond');
  });

  test.each([
    [{ create: 'never' as const }, "create is 'never' on n2"],
    [{ members: ['n1', 'n2', 'n3'] }, 'n2 lists n1, n2, n3'],
    [{ n: 1 }, 'n2 to have the same n and prefixes'],
  ])('no cluster is created if one node has %j', async (changes, reason) => {
    const { cluster, run, logs, isPendingAfter } = await virtualCluster({ members: ['n1', 'n2'] });
    await run(Promise.all([cluster.wipe('n1'), cluster.wipe('n2')]));
    const starts = [cluster.restart('n1'), cluster.restart('n2', changes)];
    expect(await isPendingAfter(3_000, Promise.race(starts))).toBe(true);
    expect(logs.join('\n')).toContain(reason);
  });

  test('a wrong name, a wrong n, a foreign directory and a lone empty node fail the start', async () => {
    const { cluster, run } = await virtualCluster();
    const fails = (id: string, changes: object, code: string, text: string) =>
      expect(run(cluster.restart(id, changes))).rejects.toMatchObject(failure('StartupFailed', code, text));
    await fails('n4', { name: 'bank', members: ['n1', 'n4'] }, 'wrong-cluster', 'Correct the name');
    await fails('n5', { n: 2, members: ['n1', 'n5'] }, 'wrong-cluster', 'different n or prefixes');
    await fails('n6', { members: ['n6'], create: undefined }, 'create-required', "create: 'if-all-empty'");
    await fails('n1', { name: 'bank' }, 'wrong-directory', 'Correct the id, name or dir');
  });
});

describe('membership', () => {
  test('removing a node that has not started cancels its addition', async () => {
    const { member, run, states } = await virtualCluster();
    await run(member('n1').members.add('n4', 'n4'));
    await run(member('n1').members.remove('n4'));
    expect(await states()).toBe('n1 active, n2 active, n3 active');
  });

  test.each(['n1', 'n3'])('a member that is removed through %s closes, and cannot restart', async (via) => {
    const { cluster, member, run, advance, states } = await virtualCluster();
    const reasons: string[] = [];
    member('n3').on('closed', ({ reason }) => reasons.push(reason));
    await run(member(via).members.remove('n3'));
    await advance(2_000);
    expect([reasons, await states()]).toEqual([['removed'], 'n1 active, n2 active']);
    await expect(run(cluster.restart('n3'))).rejects.toMatchObject(failure('StartupFailed', 'removed'));
  });

  test('a dead member blocks its removal until it is declared lost, and cannot return', async () => {
    const { cluster, member, run, advance, states } = await virtualCluster({ nodeOptions: { requestTimeoutMs: 200 } });
    await run(cluster.crash('n3'));
    await expect(run(member('n1').members.remove('n3', { timeoutMs: 1_000 }))).rejects.toMatchObject(
      failure('OutcomeUnknown', 'timeout', 'waiting for n3'),
    );
    await run(member('n1').members.remove('n3', { lost: true }));
    expect(await states()).toBe('n1 active, n2 active');
    await advance(3_000);
    await expect(run(cluster.restart('n3'))).rejects.toMatchObject(failure('StartupFailed', 'removed'));
  });

  test('invalid membership changes are rejected', async () => {
    const { members } = (await virtualCluster({ members: ['n1'] })).member('n1');
    const rejected = (text: string) => failure('NotApplied', 'rejected', text);
    await expect(members.add('n1', 'elsewhere')).rejects.toMatchObject(rejected('already a member'));
    await expect(members.add('n2', 'n1')).rejects.toMatchObject(rejected('is the address of "n1"'));
    await expect(members.remove('n2')).rejects.toMatchObject(rejected('not a member'));
    await expect(members.remove('n1')).rejects.toMatchObject(rejected('last member'));
  });
});
