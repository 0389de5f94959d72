/** The removal of a healthy voter while another voter is down or cannot write. */
import { describe, expect, test } from 'vitest';
import { adminViewOf } from '../../../packages/core/src/service/member/admin-view.ts';
import { PROTOCOL_NAMES, scenario } from './scenario.ts';
import { shardedBank } from './sharded-cluster.ts';

/** Requests the removal of a healthy follower through itself, and lets the call time out. */
async function blockedRemoval(name: (typeof PROTOCOL_NAMES)[number], fault: 'crash' | 'full disk' = 'crash') {
  const s = await scenario(name);
  const [faulty, healthy] = s.followers() as [string, string];
  const db = s.member(s.leader());
  if (fault === 'crash') await s.run(s.crash(faulty));
  else s.storage(faulty).disk.setFull(true);

  const error = await s.run(
    s
      .member(healthy)
      .members.remove(healthy, { timeoutMs: 2_500 })
      .catch((thrown) => thrown),
  );
  const voters = () => db.node.status().members.voters.map(({ id }) => id);
  const warnings = (id: string) => s.health(id).warnings.filter(({ code }) => code === 'removal-pending');
  return { s, db, faulty, healthy, error, voters, warnings };
}

describe.each(PROTOCOL_NAMES)('on %s', (name) => {
  test.each(['crash', 'full disk'] as const)(
    'a removal after another voter’s %s stays pending, names that voter, and completes once it is repaired',
    async (fault) => {
      const { s, db, faulty, healthy, error, voters, warnings } = await blockedRemoval(name, fault);
      const remaining = [db.id, faulty].sort();
      expect(error).toMatchObject({ name: 'OutcomeUnknown', code: 'timeout' });
      for (const text of [error.message, warnings(db.id)[0]!.detail, warnings(healthy)[0]!.detail]) {
        expect(text).toContain(`The removal of "${healthy}" is still pending`);
        expect(text).toContain(`2 voters would remain (${remaining.join(', ')}). It is waiting for ${faulty}:`);
      }
      expect(await s.run(db.call.add(1))).toBe(1);

      if (fault === 'crash') s.startInBackground(faulty);
      else s.storage(faulty).disk.setFull(false);
      await s.until(() => voters().length === 2);
      expect([voters(), warnings(db.id)]).toEqual([remaining, []]);
    },
  );

  test('core C50: the dead voter can be removed only after the pending removal is cancelled', async () => {
    const { s, db, faulty, healthy, voters, warnings } = await blockedRemoval(name);
    const message = expect.stringMatching(/would leave only 1 voter\. The removal of "n\d" is still pending/);
    await expect(s.run(db.members.remove(faulty))).rejects.toMatchObject({ code: 'rejected', message });
    const target = { voters: db.node.status().members.voters.filter(({ id }) => id !== faulty), learners: [] };
    for (const node of [db.node, adminViewOf(db)]) {
      expect(await s.run(node.changeMembers(target))).toMatchObject({ outcome: 'refused', message });
    }

    const repeated = db.members.remove(healthy).catch((thrown) => thrown);
    await s.advance(100);
    await expect(s.run(db.members.add(healthy, 'elsewhere'))).rejects.toThrow(`add it as a voter at ${healthy}`);
    await s.run(db.members.add(healthy, healthy));
    expect(await repeated).toMatchObject({ name: 'OutcomeUnknown', code: 'aborted' });
    expect((await repeated).message).toContain('because it was added again');
    expect(warnings(db.id)).toEqual([]);

    await s.run(db.members.remove(faulty, { timeoutMs: 1_000 }));
    await s.advance(500);
    expect(voters()).toEqual([db.id, healthy].sort());
  });

  test('core C51: a replacement joins without waiting for the pending removal, and unblocks it', async () => {
    const { s, db, faulty, voters } = await blockedRemoval(name);
    const startMs = s.clock.now();
    await s.run(db.members.add('n4', 'n4'));
    await s.run(s.start('n4'));
    await s.until(() => voters().join() === [db.id, faulty, 'n4'].sort().join());
    expect(s.clock.now() - startMs).toBeLessThan(5_000);

    await s.run(db.members.remove(faulty));
    expect(await s.run(db.call.add(1))).toBe(1);
  });

  test('a change through the admin API interrupts the pending removal', async () => {
    const { s, db, voters } = await blockedRemoval(name);
    const same = { voters: db.node.status().members.voters, learners: [] };
    expect(await s.run(adminViewOf(db).changeMembers(same))).toMatchObject({ outcome: 'changed' });
    expect(voters()).toHaveLength(3);
  });

  test('concurrent removals of a healthy and a dead voter start with the dead one', async () => {
    const s = await scenario(name);
    const [dead, healthy] = s.followers() as [string, string];
    const db = s.member(s.leader());
    await s.run(s.crash(dead));
    await s.run(Promise.all([healthy, dead].map((id) => db.members.remove(id, { timeoutMs: 2_000 }))));
    expect(await s.run(db.members.list())).toMatchObject([{ id: db.id, state: 'voter' }]);
  });

  test('a shard keeps serving while its removal is pending', { tags: 'extended' }, async () => {
    const ids = ['n1', 'n2', 'n3'];
    const { cluster, db, run, advance } = await shardedBank({ members: ids, shards: 1 }, name);
    const shard = cluster.shard(0);
    await advance(15_000); // An earlier removal would wait for the clients to learn the members.
    const leader = shard.member(shard.member('n1').leader);
    const [dead, healthy] = ids.filter((id) => id !== leader.id);
    await run(shard.crash(dead));

    await expect(run(leader.members.remove(healthy, { timeoutMs: 3_000 }))).rejects.toThrow(`waiting for ${dead}`);
    expect(leader.health().warnings).toContainEqual(expect.objectContaining({ code: 'removal-pending' }));
    await run(db.at('ada').deposit(1));
  });

  test('in a healthy cluster, a removal that leaves one voter waits for the previous removal', async () => {
    const s = await scenario(name);
    const [first, second] = s.followers() as [string, string];
    const db = s.member(s.leader());
    const isLeaving = new Promise((resolve) => db.on('members', resolve));
    const removals = [db.members.remove(first), isLeaving.then(() => db.members.remove(second))];
    await s.run(Promise.all(removals));
    expect(await s.run(db.members.list())).toMatchObject([{ id: db.id, state: 'voter' }]);
  });
});

describe.each(PROTOCOL_NAMES)('a removed member that the members option still lists, on %s', (protocol) => {
  test('is no peer of a member that has joined or restarted since', async () => {
    const s = await scenario(protocol);
    const peersOf = (id: string) => [...s.replica(id).unlistedPeers.transport.peerAddresses!().keys()].sort();
    const { started } = s.startInBackground('n4');
    await s.run(s.member('n1').members.remove('n3'));
    await s.run(s.crash('n3'));
    await s.run(s.member('n1').members.add('n4', 'n4'));
    await s.run(started);
    expect(peersOf('n4')).toEqual(['n1', 'n2']);

    await s.run(s.start(s.leader() === 'n1' ? 'n2' : 'n1'));
    await s.advance(10_000);
    expect([peersOf('n1'), peersOf('n2')]).toEqual([
      ['n2', 'n4'],
      ['n1', 'n4'],
    ]);
  });
});
