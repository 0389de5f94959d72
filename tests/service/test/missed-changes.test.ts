import { describe, expect, test } from 'vitest';
import { PROTOCOLS, virtualCluster } from './virtual-cluster.ts';

describe.each(PROTOCOLS)('a member that missed a membership change, on %s', (_, testCluster) => {
  /** Replaces n1 with n4 while n3 is offline, and makes n4 the leader. */
  async function replaceWithoutN3(absence: 'crash' | 'partition', nodeOptions = {}) {
    const virtual = await virtualCluster(testCluster, { nodeOptions });
    const { cluster, run, advance, member } = virtual;
    await run(Promise.resolve(cluster[absence]('n3')));
    await run(member('n2').members.add('n4', 'n4'));
    await run(cluster.restart('n4'));
    await run(member('n2').members.remove('n1'));
    await run(member('n4').call.add(1));
    if (member('n4').leader !== 'n4') await run(member('n2').node.transferLeadership('n4'));
    await advance(100);
    expect(member('n4').leader).toBe('n4');
    return virtual;
  }

  test('it restarts with its usual options, and catches up from the new leader', async () => {
    const { cluster, run, member } = await replaceWithoutN3('crash');
    await run(cluster.restart('n3'));
    await run(cluster.crash('n2'));
    expect(await run(member('n3').call.add(1))).toBe(2);
  });

  test('it catches up from a snapshot after a partition', async () => {
    const { cluster, run, advance, member } = await replaceWithoutN3('partition', { keepBytes: 0 });
    member('n4').node.takeSnapshot();
    await advance(100);
    cluster.heal();
    expect(await run(member('n3').call.add(1))).toBe(2);
  });

  test('it elects the new member when none of the members that it knows is left', async () => {
    const { cluster, run, advance, member } = await replaceWithoutN3('crash');
    await run(Promise.all([cluster.crash('n1'), cluster.crash('n2')]));
    await advance(3_000);
    await run(cluster.restart('n3'));
    expect(await run(member('n4').call.add(1))).toBe(2);
  });

  test('if it was removed too, it learns that from the new leader without deposing it', async () => {
    const { cluster, run, advance, member } = await replaceWithoutN3('crash');
    await run(member('n4').members.remove('n3'));
    await advance(10_000);
    const changes: unknown[] = [];
    for (const id of ['n2', 'n4']) member(id).on('leader', (event) => changes.push(event));
    await expect(run(cluster.restart('n3'))).rejects.toMatchObject({ code: 'removed' });
    expect(changes).toEqual([]);
  });
});
